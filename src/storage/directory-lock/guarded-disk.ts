// A Disk wrapper for directories held by a lease. Operations wait while the lease is in doubt, and
// fail once another node has taken over. That keeps a node that was paused from writing to another
// node's files.

import { failure } from "../../../protocol/src/base/outcome.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { setTimeout } from "../../../protocol/src/base/timers.ts";
import type { Disk, DiskRequest } from "../../runtime/ports.ts";
import type { SharedLease } from "./lease.ts";
import { LeaseView } from "./lease.ts";

const LOOK_EVERY_MS = 20;

type Done = (outcome: Outcome<unknown>) => void;

export function guardedDisk<T extends Disk>(disk: T, leases: readonly SharedLease[]): T {
  if (leases.length === 0) return disk;
  const directories = leases.map((lease) => new GuardedDirectory(disk, new LeaseView(lease)));
  return {
    ...disk,
    submit(request, done) {
      const path = "path" in request.args ? request.args.path : request.args.from;
      const guarded = directories.find((each) => each.has(path));
      return (guarded ?? disk).submit(request, done);
    },
  };
}

class GuardedDirectory implements Pick<Disk, "submit"> {
  readonly #disk: Disk;
  readonly #lease: LeaseView;
  readonly #waiting: (() => void)[] = [];

  constructor(disk: Disk, lease: LeaseView) {
    this.#disk = disk;
    this.#lease = lease;
  }

  has(path: string): boolean {
    const { directory } = this.#lease.shared;
    return path === directory || path.startsWith(`${directory}/`);
  }

  submit(request: DiskRequest, done: Done): Outcome<unknown> | undefined {
    const { state } = this.#lease;
    if (state === "lost") {
      return failure(
        "EIO",
        `another node has taken over the data directory ${this.#lease.shared.directory}`,
      );
    }
    if (state === "good" && this.#waiting.length === 0) return this.#disk.submit(request, done);
    this.#waiting.push(() => {
      const outcome = this.submit(request, done);
      if (outcome !== undefined) done(outcome);
    });
    if (this.#waiting.length === 1) this.#lookLater();
    return undefined;
  }

  #lookLater(): void {
    setTimeout(() => {
      if (this.#lease.state === "in doubt") this.#lookLater();
      else for (const submit of this.#waiting.splice(0)) submit();
    }, LOOK_EVERY_MS);
  }
}

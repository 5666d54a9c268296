// Wraps a worker's Disk port to intercept some of its operations.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../src/metadata/topic-names.ts";
import type { Disk, DiskRequest } from "../../../src/runtime/ports.ts";
import type { Life } from "../core/life.ts";

type Done = (outcome: Outcome<unknown>) => void;

export type Interceptor = (request: DiskRequest, done: Done, pass: Disk["submit"]) => boolean;

/** `intercept` returns true if it has handled the operation. */
export function faultyDisk(disk: Disk, intercept: Interceptor): Disk {
  const pass: Disk["submit"] = (request, done) => disk.submit(request, done);
  return {
    submit: (request, done) => (intercept(request, done, pass) ? undefined : pass(request, done)),
  };
}

/** Reports success for an operation without running it. */
export function fakeSuccess(life: Life, done: Done): true {
  life.after(0.1, "spoilt disk", () => done(success(null)));
  return true;
}

export function pathOf({ operation, args }: DiskRequest): string {
  return operation === "rename" ? args.to : args.path;
}

/** True for operations on the transaction log or the offsets log. */
export function isAboutTransactions(request: DiskRequest): boolean {
  const path = pathOf(request);
  return path.includes(TRANSACTIONS_TOPIC) || path.includes(OFFSETS_TOPIC);
}

// The lines about clients that were not let in, or were shown the door: a few of each kind, however many there are.

import { bootstrapAddress } from "../../../protocol/src/base/bootstrap-address.ts";
import type { Environment } from "../../runtime/actor.ts";
import type { SocketAddress } from "../../runtime/ports.ts";
import type { Limit } from "./connection-limits.ts";
import type { FrontDoorOutbox } from "./front-desk.ts";
import { LogLimiter } from "./log-limiter.ts";

export class RefusalLog {
  readonly #out: Pick<FrontDoorOutbox, "log">;
  readonly #environment: Environment;
  readonly #limiter = new LogLimiter();

  constructor(out: Pick<FrontDoorOutbox, "log">, environment: Environment) {
    this.#out = out;
    this.#environment = environment;
  }

  closed({ host, port }: SocketAddress, reason: string, clientSoftware?: string): void {
    const suppressed = this.#limiter.allow("connection refused", this.#environment.monotonicMs());
    if (suppressed === undefined) return;
    this.#out.log("warn", "closed a client connection", {
      reason,
      // One that has gone already does not tell where it was.
      ...(host === "" ? {} : { remote: bootstrapAddress({ host, port }) }),
      ...(clientSoftware === undefined ? {} : { clientSoftware }),
      ...(suppressed === 0 ? {} : { linesSuppressed: suppressed }),
    });
  }

  atLimit(remote: string, limit: Limit | "connection_creation_rate"): void {
    const suppressed = this.#limiter.allow(limit, this.#environment.monotonicMs());
    if (suppressed === undefined) return;
    this.#out.log("warn", "refused a client connection: the limit is reached", {
      limit,
      remote,
      ...(suppressed === 0 ? {} : { linesSuppressed: suppressed }),
    });
  }
}

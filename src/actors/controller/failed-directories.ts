// Failed data directories are reported to the active controller until it acknowledges them.

import type { BrokerRegistration } from "../../metadata/image.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { ControllerSelf } from "./events.ts";
import { controllerRef } from "./messages.ts";

const ASK_AGAIN_MS = 500;

export class FailedDirectories {
  readonly #out: Pick<Outbox<ControllerSelf>, "ask" | "startTimer">;
  /** This node's current registration. */
  readonly #broker: () => BrokerRegistration | undefined;
  readonly #untold = new Set<string>();

  constructor(
    out: Pick<Outbox<ControllerSelf>, "ask" | "startTimer">,
    broker: () => BrokerRegistration | undefined,
  ) {
    this.#out = out;
    this.#broker = broker;
  }

  failed(directoryId: string): void {
    this.#untold.add(directoryId);
    this.tell();
  }

  tell(): void {
    if (this.#untold.size === 0) return;
    const broker = this.#broker();
    if (broker === undefined) return this.#tellLater();
    const { brokerId, brokerEpoch } = broker;
    for (const directoryId of this.#untold) {
      const args = { brokerId, brokerEpoch, directoryId };
      const options = {
        timeoutMs: Infinity,
        context: { directoryId },
        into: "failureTold",
      } as const;
      this.#out.ask(controllerRef(), "failDirectory", args, options);
    }
  }

  told(directoryId: string, errorCode: ErrorCode): void {
    if (errorCode === ErrorCode.NONE) this.#untold.delete(directoryId);
    else this.#tellLater();
  }

  #tellLater(): void {
    this.#out.startTimer("failures", ASK_AGAIN_MS, "failuresDue", {});
  }
}

// Hands out producer ids from blocks that the controller allocates to this worker (KIP-730). The
// next block is requested when the current one runs out, and concurrent callers share that request.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../runtime/routine.ts";
import { SharedSignal } from "../../runtime/routine.ts";
import type { ControllerCaller } from "./ask-controller.ts";
import { askController } from "./ask-controller.ts";

const ALLOCATION_TIMEOUT_MS = 10_000;

/** The broker that requests the block. */
type Broker = { readonly brokerId: number; readonly brokerEpoch: number };

export class ProducerIds {
  #next = 0;
  #end = 0;
  #isAsking = false;
  readonly #answered = new SharedSignal();

  /** Returns an unused id, or undefined if the controller didn't allocate a block in time. */
  *take(caller: ControllerCaller, broker: Broker): Routine<number | undefined> {
    if (this.#next >= this.#end) {
      if (this.#isAsking) yield* this.#answered.wait(ALLOCATION_TIMEOUT_MS);
      else yield* this.#askForBlock(caller, broker);
    }
    return this.#next < this.#end ? this.#next++ : undefined;
  }

  *#askForBlock(caller: ControllerCaller, broker: Broker): Routine<void> {
    this.#isAsking = true;
    const answer = yield* askController(
      caller,
      "allocateProducerIds",
      broker,
      ALLOCATION_TIMEOUT_MS,
    );
    this.#isAsking = false;
    if (answer.ok && answer.value.errorCode === ErrorCode.NONE) {
      this.#next = answer.value.firstProducerId;
      this.#end = this.#next + answer.value.count;
    }
    this.#answered.fire();
  }
}

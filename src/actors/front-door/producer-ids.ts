// Producer ids for idempotent producers, handed out from blocks that the controller gives to this
// worker alone (KIP-730). The next block is asked for when the present one is used up; who comes
// meanwhile waits for the same answer.

import type { Routine } from "../../runtime/routine.ts";
import { SharedSignal } from "../../runtime/routine.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ControllerCaller } from "./ask-controller.ts";
import { askController } from "./ask-controller.ts";

const ALLOCATION_TIMEOUT_MS = 10_000;

/** In whose name ids are asked for. */
type Broker = { readonly brokerId: number; readonly brokerEpoch: number };

export class ProducerIds {
  #next = 0;
  #end = 0;
  #isAsking = false;
  readonly #answered = new SharedSignal();

  /** An id that nobody else has; `undefined` when the controller gave none in time. */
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

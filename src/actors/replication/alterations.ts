// Changes of in-sync sets that partitions of this worker propose, on their way to the controller: all that have
// come up meanwhile in one request, and one request at a time (`AlterPartitionManager`). While nobody leads it
// is asked again.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ReplyTo } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, sleep } from "../../runtime/routine.ts";
import { controllerRef } from "../controller/messages.ts";
import type { ReplicatorOutbox } from "./events.ts";
import type { IsrOutcome, IsrProposal } from "./messages.ts";

const PER_REQUEST_MAX = 1000;
const TIMEOUT_MS = 10_000;
const PAUSE_LEAST_MS = 10;
const PAUSE_MOST_MS = 100;

type Proposed = { readonly proposal: IsrProposal; readonly replyTo: ReplyTo<IsrOutcome> };

export class Alterations {
  readonly #out: ReplicatorOutbox;
  readonly #brokerId: number;
  /** By partition: the latest that it has proposed. */
  readonly #waiting = new Map<string, Proposed>();
  #brokerEpoch = -1;
  #isAsking = false;

  constructor(out: ReplicatorOutbox, brokerId: number) {
    this.#out = out;
    this.#brokerId = brokerId;
  }

  set brokerEpoch(epoch: number) {
    this.#brokerEpoch = epoch;
  }

  propose(proposal: IsrProposal, replyTo: ReplyTo<IsrOutcome>): void {
    const key = `${proposal.topicId}-${proposal.index}`;
    const before = this.#waiting.get(key);
    if (before !== undefined) this.#refuse(before, ErrorCode.INVALID_UPDATE_VERSION);
    this.#waiting.set(key, { proposal, replyTo });
    if (this.#isAsking) return;
    this.#isAsking = true;
    // It begins when the turn is over; what else the partitions propose by then is a request behind.
    this.#out.run(this.#askForAll());
  }

  *#askForAll(): Routine<void> {
    while (this.#waiting.size > 0) {
      const proposed = [...this.#waiting].slice(0, PER_REQUEST_MAX);
      for (const [key] of proposed) this.#waiting.delete(key);
      yield* this.#askFor(proposed.map(([, each]) => each));
    }
    this.#isAsking = false;
  }

  *#askFor(proposed: readonly Proposed[]): Routine<void> {
    const partitions = proposed.map(({ proposal }) => proposal);
    for (let pauseMs = PAUSE_LEAST_MS; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MOST_MS)) {
      const args = { brokerId: this.#brokerId, brokerEpoch: this.#brokerEpoch, partitions };
      const answer = yield* ask(controllerRef(), "alterPartition", args, TIMEOUT_MS);
      // Asked twice it does no harm: a change is made only to the partition epoch that it names.
      if (answer.ok && answer.value.errorCode !== ErrorCode.NOT_CONTROLLER) {
        const outcomes = answer.value.partitions;
        proposed.forEach(({ replyTo }, at) => this.#out.reply(replyTo, outcomes[at]!));
        return;
      }
      yield* sleep(pauseMs);
    }
  }

  #refuse({ replyTo }: Proposed, errorCode: ErrorCode): void {
    this.#out.reply(replyTo, { errorCode, leaderEpoch: -1, partitionEpoch: -1, isr: [] });
  }
}

// Sends this worker's proposals for in-sync sets to the controller, like Kafka's
// `AlterPartitionManager`. One request is in flight at a time, and proposals that arrive meanwhile
// share the next one. Requests are retried while there's no active controller.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ReplyTo } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, sleep } from "../../runtime/routine.ts";
import { controllerRef } from "../controller/messages.ts";
import type { ReplicatorOutbox } from "./events.ts";
import type { IsrOutcome, IsrProposal } from "./messages.ts";

const PER_REQUEST_MAX = 1000;
const TIMEOUT_MS = 10_000;
const BACKOFF_MS_MIN = 10;
const BACKOFF_MS_MAX = 100;

type PendingProposal = { readonly proposal: IsrProposal; readonly replyTo: ReplyTo<IsrOutcome> };

export class IsrProposer {
  readonly #out: ReplicatorOutbox;
  readonly #brokerId: number;
  /** The latest proposal of each partition. */
  readonly #pending = new Map<string, PendingProposal>();
  #brokerEpoch = -1;
  #isSending = false;

  constructor(out: ReplicatorOutbox, brokerId: number) {
    this.#out = out;
    this.#brokerId = brokerId;
  }

  set brokerEpoch(epoch: number) {
    this.#brokerEpoch = epoch;
  }

  propose(proposal: IsrProposal, replyTo: ReplyTo<IsrOutcome>): void {
    const key = `${proposal.topicId}-${proposal.index}`;
    const before = this.#pending.get(key);
    if (before !== undefined) this.#reject(before, ErrorCode.INVALID_UPDATE_VERSION);
    this.#pending.set(key, { proposal, replyTo });
    if (this.#isSending) return;
    this.#isSending = true;
    // The routine starts when this turn ends. Later proposals go in the next request.
    this.#out.run(this.#sendAll());
  }

  *#sendAll(): Routine<void> {
    while (this.#pending.size > 0) {
      const proposed = [...this.#pending].slice(0, PER_REQUEST_MAX);
      for (const [key] of proposed) this.#pending.delete(key);
      yield* this.#send(proposed.map(([, each]) => each));
    }
    this.#isSending = false;
  }

  *#send(proposed: readonly PendingProposal[]): Routine<void> {
    const partitions = proposed.map(({ proposal }) => proposal);
    for (let pauseMs = BACKOFF_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, BACKOFF_MS_MAX)) {
      const args = { brokerId: this.#brokerId, brokerEpoch: this.#brokerEpoch, partitions };
      const reply = yield* ask(controllerRef(), "alterPartition", args, TIMEOUT_MS);
      // Retrying is safe, because a change only applies to the partition epoch that it names.
      if (reply.ok && reply.value.errorCode !== ErrorCode.NOT_CONTROLLER) {
        const outcomes = reply.value.partitions;
        proposed.forEach(({ replyTo }, at) => this.#out.reply(replyTo, outcomes[at]!));
        return;
      }
      yield* sleep(pauseMs);
    }
  }

  #reject({ replyTo }: PendingProposal, errorCode: ErrorCode): void {
    this.#out.reply(replyTo, { errorCode, leaderEpoch: -1, partitionEpoch: -1, isr: [] });
  }
}

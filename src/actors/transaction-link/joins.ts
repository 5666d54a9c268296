// Partitions that become part of a transaction within one run of turns are asked about together: its coordinator
// writes them in one record.

import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ReplyTo } from "../../runtime/actor.ts";
import type { TransactionLinkProtocol } from "./messages.ts";

type Join = TransactionLinkProtocol["joinTransaction"]["args"];
type Answer = ReplyTo<{ readonly errorCode: ErrorCode }>;
type Waiting = { readonly topicName: string; readonly index: number; readonly replyTo: Answer };

export type JoinGroup = Pick<Join, "transactionalId" | "producerId" | "producerEpoch" | "adds"> & {
  readonly waiting: Waiting[];
};

export class Joins {
  #groups = new Map<string, JoinGroup>();

  /** True for the first since they were taken. */
  add(join: Join, replyTo: Answer): boolean {
    const { transactionalId, producerId, producerEpoch, adds, topicName, index } = join;
    const isFirst = this.#groups.size === 0;
    const key = `${producerId} ${producerEpoch} ${adds} ${transactionalId}`;
    const group = this.#groups.get(key);
    const waiting = { topicName, index, replyTo };
    if (group !== undefined) group.waiting.push(waiting);
    else {
      this.#groups.set(key, {
        transactionalId,
        producerId,
        producerEpoch,
        adds,
        waiting: [waiting],
      });
    }
    return isFirst;
  }

  take(): Iterable<JoinGroup> {
    const groups = this.#groups.values();
    this.#groups = new Map();
    return groups;
  }
}

/** With the order in which answers come: each topic's partitions together. */
export function inOrder(waiting: readonly Waiting[]): {
  readonly named: readonly (readonly [topicName: string, indexes: readonly number[]])[];
  readonly replies: readonly Answer[];
} {
  const byTopic = new Map<string, Waiting[]>();
  for (const each of waiting) {
    const others = byTopic.get(each.topicName);
    if (others === undefined) byTopic.set(each.topicName, [each]);
    else others.push(each);
  }
  return {
    named: [...byTopic].map(([topicName, all]) => [topicName, all.map(({ index }) => index)]),
    replies: [...byTopic.values()].flat().map(({ replyTo }) => replyTo),
  };
}

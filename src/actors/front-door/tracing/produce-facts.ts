// What a span of a Produce request tells: where its batches went, and where the time of the slowest one did.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import type { ProduceReply, ProduceTimes } from "../../partition/messages.ts";
import type { Facts } from "./conventions.ts";

type Asked = { readonly index: number; readonly topic: string; readonly records: number };

const nothing: ProduceTimes = { queueMs: 0, appendMs: 0, syncMs: 0, replicationMs: 0 };

const sumOf = ({ queueMs, appendMs, syncMs, replicationMs }: ProduceTimes): number =>
  queueMs + appendMs + syncMs + replicationMs;

/** `tookMs`: until all partitions had answered. */
export function factsOf(
  asked: readonly Asked[],
  answers: readonly Outcome<ProduceReply>[],
  tookMs: number,
): Facts {
  const times = answers.flatMap((answer) => (answer.ok ? (answer.value.times ?? []) : []));
  const slowest = times.reduce((a, b) => (sumOf(b) > sumOf(a) ? b : a), nothing);
  const [first] = asked;
  const [answer] = answers;
  const isOneTopic = asked.every(({ topic }) => topic === first?.topic);
  const isOne = asked.length === 1;
  return {
    topic: isOneTopic ? first?.topic : undefined,
    partition: isOne ? String(first?.index) : undefined,
    offset: isOne && answer?.ok === true ? answer.value.baseOffset : undefined,
    records: asked.reduce((sum, { records }) => sum + records, 0),
    queue: slowest.queueMs,
    append: slowest.appendMs,
    sync: slowest.syncMs,
    replication: slowest.replicationMs,
    hop: times.length === 0 ? undefined : Math.max(0, tookMs - sumOf(slowest)),
  };
}

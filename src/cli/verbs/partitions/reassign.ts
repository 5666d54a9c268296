// `gofka partitions reassign`.

import { pause } from "../../../../protocol/src/base/timers.ts";
import { describeCluster } from "../../../../clients/node/src/admin/cluster-state.ts";
import {
  alterPartitionReassignments,
  listPartitionReassignments,
} from "../../../../clients/node/src/admin/partitions.ts";
import type { AdminRequests, TopicPartition } from "../../../../clients/node/src/admin/requests.ts";
import type { DescribedTopic } from "../../../../clients/node/src/admin/topics.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { foreseenError, keyOf, moveOf, movesOf } from "../../../reports/reassignments.ts";
import type { PlacedPartition } from "../../../reports/spread.ts";
import { spread } from "../../../reports/spread.ts";
import type { Call } from "../../frame/call.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import { textOfRows } from "../../frame/output.ts";
import type { Fields } from "../../frame/verb.ts";
import { verb } from "../../frame/verb.ts";
import { Interruption } from "../../signals.ts";
import { counted } from "../../../reports/text.ts";
import { brokersOf, choosePartitions } from "../choose.ts";
import { readText } from "../input-file.ts";

const POLL_INTERVAL_MS = 500;
const ROWS_SHOWN = 30;
const REPLICAS_MAX = 32_767;

const moveFields = {
  topic: "topic name",
  partition: "partition number",
  from: "previous replicas, preferred leader first",
  to: "new replicas",
} as const satisfies Fields;
const fields = { ...moveFields, ...errorField };

export const command = verb({
  description: "move replicas to other brokers",
  takes: "[TOPIC[:PARTITION,...]...]",
  names: "topics",
  options: {
    "--brokers": {
      description: "target brokers; moves as few replicas as possible",
      value: "ID,...",
    },
    "--replicas": { description: "target replication factor", value: "N" },
    "--from-file": {
      description: "JSON plan in the format of kafka-reassign-partitions.sh; - for stdin",
      value: "FILE",
      names: "files",
    },
    "--cancel": { description: "cancel reassignments in progress" },
    "--dry-run": { description: "show the plan without making changes" },
    "--no-wait": { description: "don't wait for the reassignment to finish" },
  },
  gives: fields,
  changes: true,
  confirms: true,
  examples: [
    "partitions reassign orders --brokers 1,2,3",
    "partitions reassign '*' --brokers 1,2 --dry-run --format json",
  ],
  async run(call) {
    const { args, confirm, say, terminal } = call;
    const requests = await call.requests();
    const topics = await describeTopics(requests, null);
    if (args.has("--cancel")) return await cancel(call, requests, topics);
    const plan = await planOf(call, requests, topics);
    const rows = movesOf(choosePartitions([], topics), plan);
    if (rows.length === 0) say("no replicas need to move");
    if (args.has("--dry-run") || rows.length === 0) {
      const { brokers } = await describeCluster(requests);
      const nodeIds = brokers.map(({ nodeId }) => nodeId);
      return showChanges(
        call,
        rows.map((row) => ({ ...row, error: foreseenError(row, nodeIds) })),
      );
    }
    const shown = { isWide: false, columns: terminal.columns };
    const some = textOfRows(moveFields, rows.slice(0, ROWS_SHOWN), shown);
    const rest = rows.length > ROWS_SHOWN ? `and ${rows.length - ROWS_SHOWN} more\n` : "";
    await confirm(`${some}${rest}This moves ${counted(rows.length, "partition")} as shown.`);
    const moves = rows.map(({ topic, partition, to }) => ({ topic, partition, replicas: to }));
    const changed = await alterPartitionReassignments(requests, moves);
    const errors = new Map(changed.map((each) => [keyOf(each), each.error]));
    const begun = changed.filter(({ error }) => error === null);
    const interrupted = args.has("--no-wait") ? 0 : await arrive(call, requests, begun);
    const code = showChanges(
      call,
      rows.map((row) => ({ ...row, error: errors.get(keyOf(row)) ?? null })),
    );
    return interrupted || code;
  },
});

async function planOf(
  { args, terminal }: Pick<Call, "args" | "terminal">,
  requests: AdminRequests,
  topics: readonly DescribedTopic[],
): Promise<readonly PlacedPartition[]> {
  const file = args.text("--from-file");
  if (file !== undefined) {
    if (args.words.length > 0 || args.has("--brokers") || args.has("--replicas")) {
      throw usageError("--from-file can't be used with topics, --brokers or --replicas");
    }
    return planIn(file, await readText(file, terminal));
  }
  const named = args.text("--brokers");
  const count = args.number("--replicas", { min: 1, max: REPLICAS_MAX });
  if (args.words.length === 0 || (named === undefined && count === undefined)) {
    throw usageError(
      `${args.called} requires TOPIC... with --brokers or --replicas, or --from-file FILE`,
    );
  }
  const { brokers } = await describeCluster(requests);
  const wanted = named === undefined ? undefined : brokersOf("--brokers", named);
  const missing = wanted?.find((id) => !brokers.some(({ nodeId }) => nodeId === id));
  if (missing !== undefined) {
    throw new CommandError(
      `broker ${missing} not found; run 'gofka cluster info' to see all brokers`,
    );
  }
  const there = brokers.filter(({ nodeId, isFenced }) => wanted?.includes(nodeId) ?? !isFenced);
  if (count !== undefined && count > there.length) {
    throw new CommandError(
      `${count} replicas need as many brokers, but only ${there.length} are available`,
    );
  }
  return spread(choosePartitions(args.words, topics), there, count);
}

/** Parses the JSON format of kafka-reassign-partitions.sh. */
export function planIn(file: string, text: string): readonly PlacedPartition[] {
  const isNumber = (value: unknown): value is number => Number.isInteger(value);
  let plan: unknown;
  try {
    plan = JSON.parse(text);
  } catch (error) {
    throw usageError(`${file} is not valid JSON: ${(error as Error).message}`);
  }
  const { partitions } = (plan ?? {}) as { readonly partitions?: unknown };
  if (!Array.isArray(partitions)) throw usageError(`${file} has no "partitions" array`);
  return partitions.map((each: Partial<PlacedPartition> | null, at) => {
    const { topic, partition, replicas } = each ?? {};
    const isRight =
      typeof topic === "string" &&
      isNumber(partition) &&
      Array.isArray(replicas) &&
      replicas.length > 0 &&
      replicas.every(isNumber);
    if (isRight) return { topic, partition, replicas };
    throw usageError(
      `${file}: entry ${at + 1} of "partitions" must be {"topic": ..., "partition": N, "replicas": [N, ...]}`,
    );
  });
}

/** Waits for the moves to finish. Returns 0, or the signal's exit code if interrupted. */
async function arrive(
  { progress, say }: Pick<Call, "progress" | "say">,
  requests: AdminRequests,
  moves: readonly TopicPartition[],
): Promise<number> {
  const own = new Set(moves.map(keyOf));
  const interruption = new Interruption();
  try {
    for (;;) {
      const left = (await listPartitionReassignments(requests)).filter((each) =>
        own.has(keyOf(each)),
      );
      if (left.length === 0) return 0;
      if (interruption.exitCode > 0) {
        say(
          `${counted(left.length, "partition")} still moving; the reassignment continues in the background`,
        );
        say(
          "run 'gofka partitions moves' to follow it, or 'gofka partitions reassign --cancel' to cancel it",
        );
        return interruption.exitCode;
      }
      progress(`${own.size - left.length} of ${counted(own.size, "partition")} moved`);
      await pause(POLL_INTERVAL_MS);
    }
  } finally {
    interruption.stop();
  }
}

async function cancel(
  call: Call<typeof fields>,
  requests: AdminRequests,
  topics: readonly DescribedTopic[],
): Promise<number> {
  const chosen = new Set(choosePartitions(call.args.words, topics).map(keyOf));
  const moves = (await listPartitionReassignments(requests)).filter((each) =>
    chosen.has(keyOf(each)),
  );
  if (moves.length === 0) {
    call.say("no reassignments in progress");
    return showChanges(call, []);
  }
  const isDry = call.args.has("--dry-run");
  if (!isDry) {
    await call.confirm(`This cancels the reassignment of ${counted(moves.length, "partition")}`);
  }
  const ends = moves.map(({ topic, partition }) => ({ topic, partition, replicas: null }));
  const changed = isDry ? [] : await alterPartitionReassignments(requests, ends);
  if (isDry) call.say("dry run: nothing was changed");
  return showChanges(
    call,
    moves.map((each, at) => ({
      ...{ topic: each.topic, partition: each.partition, from: each.replicas },
      to: moveOf(each).from,
      error: changed[at]?.error ?? null,
    })),
  );
}

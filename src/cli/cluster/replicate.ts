// `gofka cluster replicate N`: adds replicas on the least loaded nodes and reports progress. The
// nodes do the copying, so it continues if the command is interrupted.

import { StartRefused } from "../../base/start-refused.ts";
import { monotonicMs, pause } from "../../../protocol/src/base/timers.ts";
import { withMoreReplicas } from "../../metadata/reassignment.ts";
import { describeError, ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from "../../../protocol/src/kafka/messages/45-alter-partition-reassignments.ts";
import type { PartitionsView, PartitionView } from "./cluster-view.ts";
import { ask, askNode, viewPartitions } from "./cluster-view.ts";
import type { NodePlan } from "./plan.ts";

const reassignApi = {
  request: AlterPartitionReassignmentsRequest,
  response: AlterPartitionReassignmentsResponse,
};
const PER_REQUEST = 1_000;
const CHANGED_WITHIN_MS = 60_000;
const POLL_INTERVAL_MS = 200;
const REPORT_EVERY_MS = 1_000;
/** Give up after this long without progress: a node is down or its disk is full. */
const STALLED_MS = 60_000;
const UNHEALTHY = 3;

type Grown = { readonly partition: PartitionView; readonly replicas: readonly number[] };

export async function replicate(
  running: readonly NodePlan[],
  count: number,
  say: (line: string) => void,
): Promise<number> {
  const { brokers, partitions } = await view(running);
  if (brokers.length < count) {
    const there = brokers.length === 1 ? "1 node is" : `${brokers.length} nodes are`;
    throw new StartRefused(
      `${count} replicas need ${count} nodes, but only ${there} available; see 'gofka cluster status'`,
    );
  }
  const replicas = partitions.map((partition) => partition.replicas);
  const grown = withMoreReplicas(replicas, brokers, count)
    .map((target, at): Grown => ({ partition: partitions[at]!, replicas: target }))
    .filter(({ partition, replicas: target }) => target.length > partition.replicas.length);
  for (let from = 0; from < grown.length; from += PER_REQUEST) {
    await change(running[0]!, grown.slice(from, from + PER_REQUEST));
  }
  if (grown.length > 0)
    say(`adding replicas to ${grown.length} of ${partitions.length} partitions`);
  return await untilInSync(running, count, say);
}

async function view(running: readonly NodePlan[]): Promise<PartitionsView> {
  const seen = await viewPartitions(running);
  if (seen.ok) return seen.value;
  throw new StartRefused(`cannot list topics: ${seen.detail}`);
}

async function change(node: NodePlan, grown: readonly Grown[]): Promise<void> {
  const byTopic = Map.groupBy(grown, ({ partition }) => partition.topic);
  const topics = [...byTopic].map(([name, ofTopic]) => ({
    name,
    partitions: ofTopic.map(({ partition, replicas }) => {
      return { partitionIndex: partition.index, replicas };
    }),
  }));
  const body = { topics, timeoutMs: CHANGED_WITHIN_MS };
  const answer = await askNode(
    node,
    (client) => ask(client, reassignApi, body),
    CHANGED_WITHIN_MS + POLL_INTERVAL_MS,
  );
  if (!answer.ok) throw new StartRefused(`cannot reassign replicas: ${answer.detail}`);
  const { errorCode, errorMessage, responses } = answer.value;
  const each = responses.flatMap(({ name, partitions }) =>
    partitions.map((partition) => ({ ...partition, what: `${name}-${partition.partitionIndex}` })),
  );
  const refused = [{ errorCode, errorMessage, what: "all partitions" }, ...each].find(
    (result) => result.errorCode !== ErrorCode.NONE,
  );
  if (refused === undefined) return;
  const why = refused.errorMessage || describeError(refused.errorCode).name;
  throw new StartRefused(`cannot reassign the replicas of ${refused.what}: ${why}`);
}

async function untilInSync(
  running: readonly NodePlan[],
  count: number,
  say: (line: string) => void,
): Promise<number> {
  let [best, movedMs, reportedMs, reported] = [-1, monotonicMs(), monotonicMs(), -1];
  for (;;) {
    const { partitions } = await view(running);
    const done = partitions.filter(({ isr }) => isr.length >= count).length;
    const nowMs = monotonicMs();
    if (done === partitions.length) {
      say(`all ${done} partitions have ${count} replicas in sync`);
      return 0;
    }
    if (done > best) [best, movedMs] = [done, nowMs];
    const progress = `${done} of ${partitions.length} partitions have ${count} replicas in sync`;
    if (nowMs - movedMs > STALLED_MS) {
      say(`${progress}, with no progress for a minute; see 'gofka cluster status'`);
      return UNHEALTHY;
    }
    if (done !== reported && nowMs - reportedMs >= REPORT_EVERY_MS) {
      say(progress);
      [reported, reportedMs] = [done, nowMs];
    }
    await pause(POLL_INTERVAL_MS);
  }
}

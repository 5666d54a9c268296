// Plans, starts, follows and cancels the moves of replicas between nodes.

import Type from "typebox";
import type { Static } from "typebox";
import type { KafkaAdmin, TopicPartition } from "../../../../clients/node/src/index.ts";
import type { Move } from "../../../reports/reassignments.ts";
import {
  copyProgress,
  foreseenError,
  keyOf,
  moveOf,
  movesOf,
} from "../../../reports/reassignments.ts";
import { spread } from "../../../reports/spread.ts";
import type { Caller } from "../../caller.ts";
import { Catalog } from "../../catalog/catalog.ts";
import { ApiError } from "../../errors.ts";
import type { ListOptions } from "../../lists.ts";
import { listFields, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { Natural, nullable, strict, TopicName } from "../../schemas.ts";
import { checkDistinct, currentPartitions } from "../topics/current-topics.ts";

const tag = "Reassignments";
/** The controller accepts at most 10,000 changes in one request. */
const MOVES_MAX = 10_000;
const NODES_MAX = 1_000;
/** A node that hangs delays the list by at most this. */
const SIZES_TIMEOUT_MS = 3_000;

const NodeIds = Type.Array(Natural, { minItems: 1, maxItems: NODES_MAX, uniqueItems: true });
const partitionFields = { topic_name: TopicName, partition_id: Natural };
const Bytes = nullable(Type.Integer({ description: "Null if the sizes aren't available." }));

const PartitionMove = Type.Object(
  {
    ...partitionFields,
    old_replicas: Type.Array(Type.Integer()),
    replicas: Type.Array(Type.Integer(), { description: "The preferred leader is first." }),
    copied_bytes: Bytes,
    total_bytes: Bytes,
  },
  { title: "KafkaPartitionMove" },
);
type PartitionMove = Static<typeof PartitionMove>;

const PlanRequest = strict(
  {
    topic_names: Type.Array(TopicName, { minItems: 1, maxItems: MOVES_MAX }),
    node_ids: Type.Optional(NodeIds),
    replication_factor: Type.Optional(Type.Integer({ minimum: 1, maximum: NODES_MAX })),
  },
  "PlanReassignmentsRequest",
);

const Changed = Type.Object(
  { partitions_count: Type.Integer() },
  { title: "ChangedReassignments" },
);

const listing: ListOptions<PartitionMove> = {
  text: (row) => `${row.topic_name}-${row.partition_id}`,
  sorts: {
    partition: (row) => `${row.topic_name} ${String(row.partition_id).padStart(10)}`,
    total_bytes: (row) => row.total_bytes,
    progress: (row) => row.total_bytes && (row.copied_bytes ?? 0) / row.total_bytes,
  },
};

/** Adds the sizes that the nodes report right now. */
async function measured(admin: KafkaAdmin, moves: readonly Move[]): Promise<PartitionMove[]> {
  if (moves.length === 0) return [];
  const progressOf = copyProgress(
    await admin.withTimeout(SIZES_TIMEOUT_MS).describeLogDirs({
      brokers: [...new Set(moves.flatMap(({ from, to }) => [...from, ...to]))],
      topics: [...new Set(moves.map(({ topic }) => topic))],
    }),
  );
  return moves.map((move) => {
    const progress = progressOf(move);
    return {
      topic_name: move.topic,
      partition_id: move.partition,
      old_replicas: [...move.from],
      replicas: [...move.to],
      copied_bytes: progress?.copiedBytes ?? null,
      total_bytes: progress?.totalBytes ?? null,
    };
  });
}

function sumOf(
  rows: readonly PartitionMove[],
  field: "copied_bytes" | "total_bytes",
): number | null {
  if (rows.some((row) => row[field] === null)) return null;
  return rows.reduce((sum, row) => sum + row[field]!, 0);
}

/** Null replicas cancel a move. */
async function alter(
  caller: Caller,
  changes: readonly (TopicPartition & { readonly replicas: readonly number[] | null })[],
): Promise<Static<typeof Changed>> {
  const topics = [...Map.groupBy(changes, ({ topic }) => topic)].map(
    ([topic, partitionAssignment]) => ({ topic, partitionAssignment }),
  );
  await caller.admin.alterPartitionReassignments({ topics });
  for (const { topic } of topics) caller.state(Catalog).topicChanged(topic);
  return { partitions_count: changes.length };
}

async function plan(admin: KafkaAdmin, request: Static<typeof PlanRequest>): Promise<Move[]> {
  const { topic_names: names, node_ids: wanted, replication_factor: count } = request;
  const [partitions, { brokers }, ongoing] = await Promise.all([
    currentPartitions(admin, names),
    admin.describeBrokers(),
    admin.listPartitionReassignments(),
  ]);
  // During a move, a partition lists its old and new replicas, so the plan would keep too many.
  const named = new Set(names);
  const moving = ongoing.find(({ topic }) => named.has(topic));
  if (moving !== undefined) {
    throw new ApiError(
      409,
      `topic "${moving.topic}" is being reassigned; wait, or cancel that first`,
    );
  }
  const missing = wanted?.find((id) => !brokers.some(({ nodeId }) => nodeId === id));
  if (missing !== undefined) throw new ApiError(400, `node ${missing} doesn't exist`);
  const targets = brokers.filter(({ nodeId, isFenced }) => wanted?.includes(nodeId) ?? !isFenced);
  if ((count ?? 1) > targets.length) {
    const problem = `${count ?? 1} replicas need as many nodes, but the plan has ${targets.length}`;
    throw new ApiError(400, problem);
  }
  const moves = movesOf(partitions, spread(partitions, targets, count));
  if (moves.length <= MOVES_MAX) return moves;
  throw new ApiError(400, `a plan can move at most ${MOVES_MAX} partitions; choose fewer topics`);
}

export const reassignmentRoutes = [
  clusterRoute(
    {
      id: "listPartitionMoves",
      method: "GET",
      path: "/reassignments",
      tag,
      summary: "List the reassignments in progress, with the bytes copied",
      query: listQuery(listing),
      response: Type.Object(
        {
          ...listFields("KafkaPartitionMoveList", PartitionMove),
          partitions_count: Type.Integer({ description: "Ignores `search`, like the bytes." }),
          copied_bytes: Bytes,
          total_bytes: Bytes,
        },
        { title: "KafkaPartitionMoveList" },
      ),
    },
    async (request) => {
      const { admin } = request.caller;
      const rows = await measured(admin, (await admin.listPartitionReassignments()).map(moveOf));
      return {
        kind: "KafkaPartitionMoveList",
        ...pageOf(request, rows, listing),
        partitions_count: rows.length,
        copied_bytes: sumOf(rows, "copied_bytes"),
        total_bytes: sumOf(rows, "total_bytes"),
      } as const;
    },
  ),

  clusterRoute(
    {
      id: "planReassignments",
      method: "POST",
      path: "/reassignments:plan",
      tag,
      summary: "Preview the fewest moves that spread topics evenly over nodes",
      writes: false,
      body: PlanRequest,
      response: Type.Object(
        {
          kind: Type.Literal("KafkaReassignmentPlan"),
          data: Type.Array(PartitionMove),
          total_bytes: Bytes,
        },
        { title: "KafkaReassignmentPlan" },
      ),
    },
    async ({ caller: { admin }, body }) => {
      const data = await measured(admin, await plan(admin, body));
      return {
        kind: "KafkaReassignmentPlan",
        data,
        total_bytes: sumOf(data, "total_bytes"),
      } as const;
    },
  ),

  clusterRoute(
    {
      id: "startReassignments",
      method: "POST",
      path: "/reassignments",
      tag,
      summary: "Start moving partitions to other nodes",
      body: strict(
        {
          data: Type.Array(strict({ ...partitionFields, replicas: NodeIds }), {
            minItems: 1,
            maxItems: MOVES_MAX,
          }),
        },
        "StartReassignmentsRequest",
      ),
      response: Changed,
      status: 202,
    },
    async ({ caller, body }) => {
      const { admin } = caller;
      const wanted = body.data.map(({ topic_name: topic, partition_id: partition, replicas }) => ({
        topic,
        partition,
        replicas,
      }));
      checkDistinct(wanted);
      const [partitions, { brokers }] = await Promise.all([
        currentPartitions(
          admin,
          wanted.map(({ topic }) => topic),
        ),
        admin.describeBrokers(),
      ]);
      const nodeIds = brokers.map(({ nodeId }) => nodeId);
      // The cluster would start the valid moves and reject only the others.
      for (const move of movesOf(partitions, wanted)) {
        const error = foreseenError(move, nodeIds);
        if (error !== null) throw error;
      }
      return await alter(caller, wanted);
    },
  ),

  clusterRoute(
    {
      id: "cancelReassignments",
      method: "POST",
      path: "/reassignments:cancel",
      tag,
      summary: "Cancel the reassignments of some partitions, or all without `data`",
      body: strict(
        { data: Type.Optional(Type.Array(strict(partitionFields), { maxItems: MOVES_MAX })) },
        "CancelReassignmentsRequest",
      ),
      response: Changed,
    },
    async ({ caller, body: { data } }) => {
      const chosen =
        data &&
        new Set(
          data.map((each) => keyOf({ topic: each.topic_name, partition: each.partition_id })),
        );
      const changes = (await caller.admin.listPartitionReassignments())
        .filter((each) => chosen?.has(keyOf(each)) ?? true)
        .map(({ topic, partition }) => ({ topic, partition, replicas: null }));
      return await alter(caller, changes);
    },
  ),
];

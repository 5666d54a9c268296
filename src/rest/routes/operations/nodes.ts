// Nodes with their load and disks, and the election of preferred leaders.

import Type from "typebox";
import type { Static } from "typebox";
import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import type { LogDirectory } from "../../../../clients/node/src/index.ts";
import { AclOperationTypes, ClientError } from "../../../../clients/node/src/index.ts";
import { loadByNode, noLoad } from "../../../reports/node-load.ts";
import type { Caller } from "../../caller.ts";
import { Catalog } from "../../catalog/catalog.ts";
import type { Notice } from "../../catalog/notices.ts";
import { Notices, noticesOf, Visibility } from "../../catalog/notices.ts";
import { ApiError } from "../../errors.ts";
import type { ListOptions } from "../../lists.ts";
import { listFields, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { Natural, nullable, strict, TopicName } from "../../schemas.ts";
import { currentPartitions } from "../topics/current-topics.ts";
import type { DirectorySize } from "./directory-sizes.ts";
import { directoryKey, DirectorySizes } from "./directory-sizes.ts";

const tag = "Nodes";
/** A node that hangs, or a quorum without a leader, delays the list by at most this. */
const DETAILS_TIMEOUT_MS = 3_000;
const ELECTIONS_PER_REQUEST = 1_000;

const Size = nullable(
  Type.Integer({ description: "Size of the replicas; null until it's known." }),
);

const Directory = Type.Object(
  {
    path: Type.String({ description: "Empty if the node didn't respond." }),
    error: nullable(Type.String()),
    is_cordoned: Type.Boolean({ description: "True if it gets no new partitions." }),
    size_bytes: Size,
    volume_bytes: nullable(Type.Integer()),
    free_bytes: nullable(Type.Integer()),
    largest_replicas: Type.Array(
      Type.Object({
        topic_name: Type.String(),
        partition_id: Type.Integer(),
        size_bytes: Type.Integer(),
      }),
    ),
  },
  { title: "NodeDirectory" },
);

const Node = Type.Object(
  {
    node_id: Type.Integer(),
    address: nullable(Type.String({ description: "Null if only its replicas are known." })),
    rack: nullable(Type.String()),
    is_fenced: Type.Boolean(),
    is_controller: nullable(Type.Boolean({ description: "True if it leads the metadata quorum." })),
    leaders_count: Type.Integer({
      description: "Counts and sizes cover the topics that you may see.",
    }),
    replicas_count: Type.Integer(),
    out_of_sync_count: Type.Integer(),
    electable_count: Type.Integer({
      description: "Partitions that `leaders:elect` would return to it.",
    }),
    size_bytes: Size,
    directories: nullable(
      Type.Array(Directory, { description: "Requires DESCRIBE on the cluster." }),
    ),
  },
  { title: "NodeSummary" },
);
type Node = Static<typeof Node>;

const hiddenDetails: Notice = {
  about: "sizes",
  reason: "denied",
  message: "To see disks, the controller and the quorum, you need DESCRIBE on the cluster.",
};

const listing: ListOptions<Node> = {
  text: (row) => `${row.node_id} ${row.address ?? ""} ${row.rack ?? ""}`,
  sorts: {
    node_id: (row) => row.node_id,
    rack: (row) => row.rack,
    leaders_count: (row) => row.leaders_count,
    replicas_count: (row) => row.replicas_count,
    size_bytes: (row) => row.size_bytes,
  },
};

function directoryOf(directory: LogDirectory, size?: DirectorySize): Static<typeof Directory> {
  return {
    path: directory.path,
    error: directory.error?.message ?? null,
    is_cordoned: directory.isCordoned,
    size_bytes: size?.bytes ?? null,
    volume_bytes: directory.totalBytes,
    free_bytes: directory.usableBytes,
    largest_replicas: (size?.largest ?? []).map(({ topic, partition, bytes }) => ({
      topic_name: topic,
      partition_id: partition,
      size_bytes: bytes,
    })),
  };
}

/** Returns null without the permission. Denied requests would fill the audit log. */
async function detailsOf(caller: Caller) {
  const allowed = await caller.admin.describeClusterOperations();
  if (!allowed.includes(AclOperationTypes.DESCRIBE)) return null;
  const admin = caller.admin.withTimeout(DETAILS_TIMEOUT_MS);
  const [directories, sizes, quorum] = await Promise.all([
    admin.describeLogDirs({ topics: [] }),
    caller.state(DirectorySizes).facts.soon(),
    // Apache Kafka names a random broker as the controller everywhere else.
    admin.describeQuorum().catch((error: unknown) => {
      if (error instanceof ClientError) return null;
      throw error;
    }),
  ]);
  return {
    controller: quorum?.leaderId,
    notices: noticesOf("sizes", sizes),
    directoriesOf: (id: number) =>
      directories
        .filter(({ nodeId }) => nodeId === id)
        .map((each) => directoryOf(each, sizes.values.get(directoryKey(each)))),
  };
}

async function nodesOf(caller: Caller) {
  const loads = loadByNode((await caller.state(Catalog).topics.all()).values.values());
  const [{ brokers }, details] = await Promise.all([
    caller.admin.describeBrokers(),
    detailsOf(caller),
  ]);
  // Before version 4.0, Apache Kafka doesn't list fenced brokers.
  const ids = new Set([...brokers.map(({ nodeId }) => nodeId), ...loads.keys()]);
  const nodes = [...ids].map((id): Node => {
    const broker = brokers.find(({ nodeId }) => nodeId === id);
    const load = loads.get(id) ?? noLoad;
    const directories = details?.directoriesOf(id) ?? null;
    const sizes = (directories ?? []).flatMap(({ size_bytes }) => size_bytes ?? []);
    return {
      node_id: id,
      address: broker === undefined ? null : bootstrapAddress(broker),
      rack: broker?.rack ?? null,
      is_fenced: broker?.isFenced ?? true,
      is_controller: details?.controller === undefined ? null : details.controller === id,
      leaders_count: load.leaders,
      replicas_count: load.replicas,
      out_of_sync_count: load.outOfSync,
      electable_count: load.electable,
      size_bytes: sizes.length === 0 ? null : sizes.reduce((sum, bytes) => sum + bytes),
      directories,
    };
  });
  return { nodes, notices: details?.notices ?? [hiddenDetails] };
}

export const nodeRoutes = [
  clusterRoute(
    {
      id: "listNodeSummaries",
      method: "GET",
      path: "/node-summaries",
      tag,
      summary: "List nodes with their leaders, replicas and disks",
      query: listQuery(listing),
      response: Type.Object(
        { ...listFields("NodeSummaryList", Node), notices: Notices },
        { title: "NodeSummaryList" },
      ),
    },
    async (request) => {
      const { nodes, notices } = await nodesOf(request.caller);
      const hiddenTopics = await request.caller.state(Visibility).noticesOf("topics");
      const page = pageOf(request, nodes, listing);
      return { kind: "NodeSummaryList", ...page, notices: [...notices, ...hiddenTopics] } as const;
    },
  ),

  clusterRoute(
    {
      id: "getNodeSummary",
      method: "GET",
      path: "/node-summaries/{node_id}",
      tag,
      summary: "Describe a node",
      params: { node_id: Natural },
      response: Node,
    },
    async ({ caller, params }) => {
      const { nodes } = await nodesOf(caller);
      const node = nodes.find(({ node_id }) => node_id === params.node_id);
      if (node === undefined) throw new ApiError(404, `node ${params.node_id} doesn't exist`);
      return node;
    },
  ),

  clusterRoute(
    {
      id: "electPreferredLeaders",
      method: "POST",
      path: "/leaders:elect",
      tag,
      summary: "Make each partition's first replica its leader; by default in all topics",
      body: strict(
        { topic_names: Type.Optional(Type.Array(TopicName, { maxItems: 10_000 })) },
        "ElectLeadersRequest",
      ),
      response: Type.Object(
        {
          elected_count: Type.Integer(),
          failures: Type.Array(
            Type.Object({
              topic_name: Type.String(),
              partition_id: Type.Integer(),
              message: Type.String(),
            }),
          ),
        },
        { title: "LeaderElection" },
      ),
    },
    async ({ caller, body }) => {
      const chosen = (await currentPartitions(caller.admin, body.topic_names)).filter(
        ({ leader, replicas }) => leader !== replicas[0],
      );
      const failures = [];
      for (let at = 0; at < chosen.length; at += ELECTIONS_PER_REQUEST) {
        const some = chosen.slice(at, at + ELECTIONS_PER_REQUEST);
        for (const { topic, partition, error } of await caller.admin.electLeaders(
          "preferred",
          some,
        )) {
          if (error === null) caller.state(Catalog).topicChanged(topic);
          else
            failures.push({ topic_name: topic, partition_id: partition, message: error.message });
        }
      }
      return { elected_count: chosen.length - failures.length, failures };
    },
  ),
];

// The metadata quorum, and the feature levels that it has agreed on.

import Type from "typebox";
import type { Static } from "typebox";
import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import { lagOf, roleOf } from "../../../reports/quorum-members.ts";
import { isFollowing, isLeaderless } from "../../../reports/voters.ts";
import { ApiError } from "../../errors.ts";
import type { ListOptions } from "../../lists.ts";
import { listOf, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { nullable, oneOf } from "../../schemas.ts";

const tag = "Nodes";
const Time = nullable(Type.Integer({ description: "Milliseconds since 1970." }));

const Member = Type.Object(
  {
    node_id: Type.Integer(),
    directory_id: nullable(Type.String()),
    role: oneOf(["leader", "voter", "observer"]),
    addresses: Type.Array(Type.String()),
    is_following: Type.Boolean({ description: "False after 10 seconds without a fetch." }),
    lag: Type.Integer({ description: "Number of log entries behind the leader." }),
    last_fetch_ms: Time,
    last_caught_up_ms: Time,
  },
  { title: "KafkaQuorumMember" },
);

const Quorum = Type.Object(
  {
    kind: Type.Literal("KafkaQuorum"),
    leader_id: nullable(Type.Integer()),
    leader_epoch: Type.Integer(),
    high_watermark: Type.Integer(),
    members: Type.Array(Member),
  },
  { title: "KafkaQuorum" },
);

const Feature = Type.Object(
  {
    name: Type.String(),
    level: Type.Integer({ description: "0 if the feature is off." }),
    min_level: Type.Integer({ description: "Lowest level that the responding node supports." }),
    max_level: Type.Integer(),
  },
  { title: "KafkaFeature" },
);

const features: ListOptions<Static<typeof Feature>> = {
  text: (row) => row.name,
  sorts: { name: (row) => row.name },
};

export const quorumRoutes = [
  clusterRoute(
    {
      id: "getQuorum",
      method: "GET",
      path: "/quorum",
      tag,
      summary: "Describe the metadata quorum",
      response: Quorum,
    },
    async ({ caller }) => {
      const quorum = await caller.admin.describeQuorum().catch((error: unknown) => {
        if (!isLeaderless(error)) throw error;
        const problem = "the metadata quorum has no leader that responds";
        throw new ApiError(503, `${problem}; start a majority of the voters`, 50003);
      });
      return {
        kind: "KafkaQuorum",
        leader_id: quorum.leaderId < 0 ? null : quorum.leaderId,
        leader_epoch: quorum.leaderEpoch,
        high_watermark: quorum.highWatermark,
        members: quorum.members.map((member): Static<typeof Member> => ({
          node_id: member.nodeId,
          directory_id: member.directoryId,
          role: roleOf(quorum, member),
          addresses: member.listeners.map(bootstrapAddress),
          is_following: isFollowing(quorum, member),
          lag: lagOf(quorum, member),
          last_fetch_ms: member.lastFetchMs,
          last_caught_up_ms: member.lastCaughtUpMs,
        })),
      } as const;
    },
  ),

  clusterRoute(
    {
      id: "listFeatures",
      method: "GET",
      path: "/features",
      tag,
      summary: "List feature levels",
      query: listQuery(features),
      response: listOf("KafkaFeatureList", Feature),
    },
    async (request) => {
      const rows = (await request.caller.admin.describeFeatures()).map((each) => ({
        name: each.feature,
        level: each.level,
        min_level: each.supportedMin,
        max_level: each.supportedMax,
      }));
      return { kind: "KafkaFeatureList", ...pageOf(request, rows, features) } as const;
    },
  ),
];

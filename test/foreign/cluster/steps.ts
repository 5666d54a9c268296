// Invocations of Apache's cluster tools, in order. `before` runs with all nodes up. `after` stops
// and unregisters the third node.

import { setTimeout as sleep } from "node:timers/promises";
import type { ThreeNodes } from "./three-nodes.ts";

export const tools = "org.apache.kafka.tools";

export type Step = {
  readonly name: string;
  readonly main: string;
  readonly words: (cluster: ThreeNodes) => readonly string[];
  /** Must match both outputs, so that two identical failures don't pass. */
  readonly expect: RegExp;
  readonly normalise?: (text: string) => string;
  /** Runs on each cluster after the step. */
  readonly behind?: (cluster: ThreeNodes) => Promise<void>;
};

const at = (cluster: ThreeNodes, node: number): readonly string[] => [
  "--bootstrap-server",
  cluster.node(node).bootstrap,
];

type Command = Pick<Step, "name" | "expect"> & Partial<Step> & { readonly tool: string };

export function step(node: number, words: string, { tool, ...rest }: Command): Step {
  return {
    main: tool.includes(".") ? tool : `${tools}.${tool}`,
    words: (cluster) => [...at(cluster, node), ...words.split(" ").filter((word) => word !== "")],
    ...rest,
  };
}

/** Masks the leader and the log position, which vary between runs. */
const withoutPlaces = (text: string): string =>
  text
    .replaceAll(
      /^(LeaderId|LeaderEpoch|HighWatermark|MaxFollowerLag|MaxFollowerLagTimeMs): .*$/gm,
      "$1: N",
    )
    .replaceAll(/"?(Leader|Follower)\b\s*$/gm, "ROLE")
    .replaceAll(/^(\d)\s+([\w-]{22})\s+\d+\s+(\d+|-1)\s+(\d+|-1)\s+(\d+|-1)\s+/gm, "$1 $2 PLACE ");

const withoutEpoch = (text: string): string => text.replaceAll(/Epoch: \d+/g, "Epoch: N");
/** Removes the features that only one of the two brokers has (docs/COMPATIBILITY.md). */
const withoutOthers = (text: string): string =>
  withoutEpoch(text).replaceAll(
    /^(Feature: )?(transaction|share|streams|eligible\.leader\.replicas|kraft|gofka)\.version\b.*$/gm,
    "",
  );
/** Masks the id of the responding controller. */
const anyController = (text: string): string => text.replaceAll(/controller \d+/g, "controller N");

const quorum = "MetadataQuorumCommand";
const feature = "FeatureCommand";
const cluster = "ClusterTool";
const topics = "TopicCommand";
const election = "LeaderElectionCommand";

export const before: readonly Step[] = [
  ...[0, 1, 2].map((node) =>
    step(node, "describe --status", {
      name: `quorum: status from node ${node + 1}`,
      tool: quorum,
      expect: /CurrentVoters:.*"id": 3/s,
      normalise: withoutPlaces,
    }),
  ),
  step(1, "describe --replication", {
    name: "quorum: replication",
    tool: quorum,
    expect: /Leader[\s\S]*Follower/,
    normalise: withoutPlaces,
  }),
  step(2, "describe --replication --human-readable", {
    name: "quorum: followers fetched recently",
    tool: quorum,
    expect: /(ms ago[\s\S]*){6}/,
    normalise: (text) => withoutPlaces(text.replaceAll(/\d+ ms ago/g, "0")),
  }),
  step(0, "describe", {
    name: "features: describe",
    tool: feature,
    expect: /metadata\.version.*4\.3-IV0/,
    normalise: withoutOthers,
  }),
  step(1, "disable --feature group.version --dry-run", {
    name: "features: disable with --dry-run",
    tool: feature,
    expect: /can be disabled/,
  }),
  step(1, "downgrade --feature group.version=0", {
    name: "features: downgrade",
    tool: feature,
    expect: /group\.version was downgraded to 0/,
  }),
  step(2, "describe", {
    name: "features: describe through another node",
    tool: feature,
    expect: /group\.version.*FinalizedVersionLevel: 0/,
    normalise: withoutOthers,
  }),
  step(0, "upgrade --feature group.version=1", {
    name: "features: upgrade",
    tool: feature,
    expect: /group\.version was upgraded to 1/,
  }),
  step(0, "upgrade --feature group.version=2", {
    name: "features: upgrade to an unknown level",
    tool: feature,
    expect: /Could not upgrade group\.version/,
    normalise: anyController,
  }),
  step(0, "downgrade --metadata 3.3-IV3", {
    name: "features: downgrade that would lose metadata",
    tool: feature,
    expect: /Could not downgrade metadata\.version/,
  }),
  step(0, "downgrade --unsafe --metadata 3.3-IV3", {
    name: "features: unsafe downgrade that would lose metadata",
    tool: feature,
    expect: /Could not downgrade metadata\.version/,
  }),
  step(0, "downgrade --feature metadata.version=40", {
    name: "features: downgrade to an unknown metadata version",
    tool: feature,
    expect: /Could not downgrade metadata\.version/,
    normalise: anyController,
  }),
  step(0, "version-mapping --release-version 4.3", {
    name: "features: version mapping of a release",
    tool: feature,
    expect: /metadata\.version=30/,
  }),
  {
    name: "cluster: id",
    main: `${tools}.${cluster}`,
    words: (nodes) => ["cluster-id", ...at(nodes, 2)],
    expect: /Cluster ID: /,
  },
  {
    name: "cluster: endpoints",
    main: `${tools}.${cluster}`,
    words: (nodes) => ["list-endpoints", ...at(nodes, 1)],
    expect: /(PLAINTEXT|127\.0\.0\.1)/,
  },
  {
    name: "cluster: unregister an unknown broker",
    main: `${tools}.${cluster}`,
    words: (nodes) => ["unregister", ...at(nodes, 1), "--id", "77"],
    expect: /77/,
  },
  step(1, "--election-type preferred --all-topic-partitions", {
    name: "election: not needed for any partition",
    tool: election,
    expect: /^/,
  }),
  step(2, "--election-type preferred --topic twelve --partition 5", {
    name: "election: not needed",
    tool: election,
    expect: /twelve-5/,
  }),
  step(2, "--election-type unclean --topic nowhere --partition 0", {
    name: "election: unknown topic",
    tool: election,
    expect: /nowhere/,
  }),
  step(1, "--create --topic many --replication-factor 4", {
    name: "topics: more replicas than brokers",
    tool: topics,
    expect: /replication factor/i,
  }),
];

async function stopThird(nodes: ThreeNodes): Promise<void> {
  if (nodes.nodes[2] === undefined) return;
  await nodes.stop(2);
  // Allow time for a new leader election.
  await sleep(2_000);
}

/** The third node leads four partitions that have no other replica. */
export const after: readonly Step[] = [
  {
    name: "quorum: remove the third voter",
    main: `${tools}.${quorum}`,
    words: (nodes) => [
      ...at(nodes, 0),
      "remove-controller",
      "--controller-id",
      "3",
      "--controller-directory-id",
      nodes.directoryId(2),
    ],
    expect: /Removed\s+KRaft controller 3/,
  },
  {
    name: "quorum: remove the third voter again",
    main: `${tools}.${quorum}`,
    words: (nodes) => [
      ...at(nodes, 1),
      "remove-controller",
      "--controller-id",
      "3",
      "--controller-directory-id",
      nodes.directoryId(2),
    ],
    expect: /VoterNotFound/,
    normalise: (text) => text.replaceAll(/(VoterNotFoundException:).*/g, "$1 WORDS"),
  },
  {
    name: "quorum: add the third voter back",
    main: `${tools}.${quorum}`,
    words: (nodes) => [...at(nodes, 1), "--command-config", nodes.file(2), "add-controller"],
    expect: /Added\s+controller 3/,
    normalise: (text) => text.replaceAll(/ and endpoints:.*/g, ""),
    behind: stopThird,
  },
  step(0, "--describe --topic twelve --unavailable-partitions", {
    name: "topics: four partitions without a leader",
    tool: topics,
    expect: /(Leader: none[\s\S]*){4}/,
    normalise: (text) => text.replaceAll(/Partition: \d+/g, "Partition: N"),
  }),
  {
    name: "cluster: endpoints, including fenced brokers",
    main: `${tools}.${cluster}`,
    words: (nodes) => ["list-endpoints", ...at(nodes, 1), "--include-fenced-brokers"],
    expect: /fenced/,
  },
  {
    name: "cluster: unregister the third node",
    main: `${tools}.${cluster}`,
    words: (nodes) => ["unregister", ...at(nodes, 1), "--id", "3"],
    expect: /Broker 3 is no longer registered/,
  },
  {
    name: "cluster: endpoints of the remaining nodes",
    main: `${tools}.${cluster}`,
    words: (nodes) => ["list-endpoints", ...at(nodes, 0), "--include-fenced-brokers"],
    expect: /127\.0\.0\.1/,
  },
];

// Intentional differences in the metadata quorum APIs.

import type { Exception } from "./exceptions.ts";

export const quorums: readonly Exception[] = [
  {
    name: "gofka.version",
    reason: "Gofka's cluster feature level is listed alongside Kafka's features",
    api: /^ApiVersions$/,
    path: /^(supported|finalized)Features\{gofka\.version\}$/,
    kafka: /^"\(absent\)"$/,
  },
  {
    name: "the quorum's address",
    reason: "a single-node quorum has no listener, so its port is 0",
    api: /^DescribeQuorum$/,
    path: /^nodes\[0\]\.listeners\[0\]\.(host|port)$/,
    gofka: /^(0|"localhost")$/,
  },
  {
    name: "leaderSinceTimestamp",
    reason: "a Gofka-specific tagged field that other clients ignore",
    api: /^DescribeQuorum$/,
    path: /^topics\[0\]\.partitions\[0\]\.leaderSinceTimestamp$/,
    kafka: /^-1$/,
  },
  {
    name: "the name of a voter's listener",
    reason: "a voter's first listener is its controller listener, regardless of its name",
    api: /^AddRaftVoter$/,
    scenario: /^a listener with another name$/,
    path: /^errorCode$/,
    kafka: /^42$/,
    gofka: /^7$/,
  },
];

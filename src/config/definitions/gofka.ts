// Keys that Gofka has and Kafka has not.

import type { ConfigDefinition } from "../definition.ts";
import { boolean, double, int, list, long, password, string } from "../definition.ts";
import { parseInitialUsers } from "../initial-users.ts";
import { endpointProblem, headersIn } from "../tracing-config.ts";
import { flushPolicyDefault, flushPolicyProblem } from "../flush-policy.ts";

const flushPolicy = string(
  "gofka.flush.policy",
  flushPolicyDefault,
  "high",
  "What an acknowledged record survives: `os` (in the page cache, as Kafka), `interval:MS` (synced " +
    "that often), `group` (one sync for all that wait), `each` (a sync per batch), or `auto` (`group` " +
    "for topics with one replica, else `os`).",
  { scope: "cluster-wide", check: flushPolicyProblem },
);

/** Text to Kafka, too: the id in many Compose files has a last letter that no 16 bytes end with. */
const CLUSTER_ID = /^[\w-]{22}$/;

const clusterId = string(
  "gofka.cluster.id",
  null,
  "medium",
  "The id of the cluster that a node belongs to; what `kafka-storage.sh format --cluster-id` says to " +
    "Kafka. Left out, the first node of a cluster generates one.",
  {
    check: (text) =>
      CLUSTER_ID.test(text)
        ? undefined
        : "String must be a cluster id: 22 characters, as kafka-storage.sh random-uuid prints them",
  },
);

const auditDirectory = string(
  "gofka.audit.dir",
  null,
  "medium",
  "Directory for the audit log: logins, refusals and changes, each a line of JSON each; there is none when not set.",
);

const auditReads = boolean(
  "gofka.audit.reads",
  "false",
  "medium",
  "Whether the audit log also has what is allowed without changing anything for others: reading and writing records, " +
    "looking at topics and groups.",
  { scope: "cluster-wide" },
);

const initialUsers = password(
  "gofka.initial.users",
  null,
  "medium",
  "SCRAM credentials that the cluster gets while it has none, as `gofka secure` writes them.",
  {
    check: (text) => {
      const parsed = parseInitialUsers(text);
      return typeof parsed === "string" ? parsed : undefined;
    },
  },
);

const advertiseReachedHost = boolean(
  "gofka.advertise.reached.host",
  "false",
  "low",
  "Clients are told the host at which they have reached a node, with the ports of `advertised.listeners`: for " +
    "nodes on one machine that has several names and addresses, as `gofka dev` starts them.",
);

const httpPort = int(
  "gofka.http.port",
  null,
  "medium",
  "Port for metrics, health and all else that is asked over HTTP; 0 is any that is free. Nothing is served when not set.",
  { atLeast: 0, atMost: 65_535 },
);

const httpHost = string(
  "gofka.http.host",
  "127.0.0.1",
  "medium",
  "Address that `gofka.http.port` is opened on. Whoever reaches it needs no login.",
  { nonEmpty: true },
);

const httpNames = list(
  "gofka.http.names",
  "",
  "low",
  "Names by which the node may be asked over HTTP, beside those of its machine and its `advertised.listeners`. " +
    "Under any other name a request is refused.",
);

const metricsTopics = int(
  "gofka.metrics.topics.max",
  "1000",
  "low",
  "Topics that have metrics of their own; those of all others are summed as `(others)`.",
  { atLeast: 0 },
);

const tracingEndpoint = string(
  "gofka.tracing.endpoint",
  null,
  "low",
  "URL to which spans of requests are sent by OpenTelemetry's protocol over HTTP, as http://collector:4318; nothing is " +
    "traced when not set.",
  { check: endpointProblem },
);

const tracingRatio = double(
  "gofka.tracing.ratio",
  "0.01",
  "low",
  "Share of the requests that are traced, 0 to 1, where records do not say by their header `traceparent` what their producer has decided.",
  { atLeast: 0, atMost: 1 },
);

const tracingHeaders = password(
  "gofka.tracing.headers",
  null,
  "low",
  "Headers for `gofka.tracing.endpoint`, as Authorization=Bearer abc; several have commas between them.",
  {
    check: (text) =>
      headersIn(text) === undefined ? "must have the form NAME=VALUE,NAME=VALUE" : undefined,
  },
);

const gofkaVersionMax = int(
  "internal.gofka.version.max",
  "32767",
  "low",
  "A node supports no later level of gofka.version than this, for tests of upgrades.",
  { atLeast: 1, internal: true },
);

export const gofkaBrokerDefinitions: readonly ConfigDefinition[] = [
  flushPolicy,
  clusterId,
  auditDirectory,
  auditReads,
  initialUsers,
  advertiseReachedHost,
  httpPort,
  httpHost,
  httpNames,
  metricsTopics,
  tracingEndpoint,
  tracingRatio,
  tracingHeaders,
  gofkaVersionMax,
];

const partitionBytesMax = long(
  "gofka.partition.bytes.max",
  "-1",
  "medium",
  "Size of a partition above which producers are told to try again later, until retention has made room; -1 means no limit.",
  { atLeast: -1 },
);

export const gofkaTopicDefinitions: readonly ConfigDefinition[] = [flushPolicy, partitionBytesMax];

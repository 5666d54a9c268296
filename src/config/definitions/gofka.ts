// Broker keys that exist only in Gofka. Gofka's own topic configs are in topics.ts.

import type { ConfigDefinition } from "../definition.ts";
import { boolean, double, int, list, password, string } from "../definition.ts";
import { parseInitialUsers } from "../login-config.ts";
import { headersIn, urlProblem } from "../monitoring-config.ts";
import { flushPolicy } from "./topics.ts";

/**
 * Checked as text, as in Kafka. Many Compose files use an id whose last character no 16-byte value
 * encodes to.
 */
const CLUSTER_ID = /^[\w-]{22}$/;

const clusterId = string(
  "gofka.cluster.id",
  null,
  "medium",
  "Id of the node's cluster, like `kafka-storage.sh format --cluster-id` in " +
    "Kafka. If unset, the cluster's first node generates one.",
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
  "Directory for the audit log: logins, denied requests and changes, as JSON lines. If unset, there is no audit log.",
);

const auditReads = boolean(
  "gofka.audit.reads",
  "false",
  "medium",
  "Whether the audit log also records routine allowed requests: reading and writing records, " +
    "and describing topics and groups.",
  { scope: "cluster-wide" },
);

const initialUsers = password(
  "gofka.initial.users",
  null,
  "medium",
  "SCRAM credentials to create if the cluster has none, in the format that `gofka secure` writes.",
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
  "Whether to advertise the host that a client connected to, with the ports of `advertised.listeners`. Use it for " +
    "nodes on one machine with several names or addresses, as `gofka dev` does.",
);

const httpPort = int(
  "gofka.http.port",
  null,
  "medium",
  "Port for metrics, health checks, the REST API and the console; 0 picks a free port. If unset, HTTP is off.",
  { atLeast: 0, atMost: 65_535 },
);

const httpHost = string(
  "gofka.http.host",
  "127.0.0.1",
  "medium",
  "Address that `gofka.http.port` listens on. Metrics and health checks have no authentication.",
  { nonEmpty: true },
);

const httpNames = list(
  "gofka.http.names",
  "",
  "low",
  "Host names that HTTP requests may use, in addition to the machine's and those in `advertised.listeners`. " +
    "Requests for any other name are rejected.",
);

const httpApi = boolean(
  "gofka.http.api",
  null,
  "medium",
  "Whether `gofka.http.port` serves the REST API and the console. In a cluster without logins, they give full access " +
    "to every client that reaches the port. If unset, they're on only if `gofka.http.host` is a loopback address.",
);

const httpLoginListeners = list(
  "gofka.http.login.listeners",
  "",
  "low",
  "Listeners whose logins the REST API accepts. Naming a listener without a login allows anonymous access. If empty, " +
    "all logins are accepted, and anonymous access is allowed only if no listener requires a login.",
);

const httpTlsListener = string(
  "gofka.http.tls.listener",
  null,
  "medium",
  "Listener whose key, certificates and trusted authorities `gofka.http.port` uses to serve HTTPS. If unset, the port " +
    "serves plain HTTP.",
);

const httpSchemaRegistry = password(
  "gofka.http.schema.registry.url",
  null,
  "low",
  "URL of the schema registry with which the REST API and the console decode records.",
  { check: urlProblem("http://registry:8081") },
);

const httpConnect = password(
  "gofka.http.connect.url",
  null,
  "low",
  "URL of the Kafka Connect cluster whose connectors the console lists and restarts.",
  { check: urlProblem("http://connect:8083") },
);

const metricsTopics = int(
  "gofka.metrics.topics.max",
  "1000",
  "low",
  "Maximum number of topics with their own metrics; the rest are summed as `(others)`.",
  { atLeast: 0 },
);

const tracingEndpoint = string(
  "gofka.tracing.endpoint",
  null,
  "low",
  "URL of an OpenTelemetry (OTLP over HTTP) collector for request spans, such as http://collector:4318. If unset, " +
    "tracing is off.",
  { check: urlProblem("http://collector:4318") },
);

const tracingRatio = double(
  "gofka.tracing.ratio",
  "0.01",
  "low",
  "Fraction of requests to trace, from 0 to 1. A `traceparent` header in the records overrides it.",
  { atLeast: 0, atMost: 1 },
);

const tracingHeaders = password(
  "gofka.tracing.headers",
  null,
  "low",
  "Headers for `gofka.tracing.endpoint`, separated by commas, such as Authorization=Bearer abc.",
  {
    check: (text) =>
      headersIn(text) === undefined ? "must have the form NAME=VALUE,NAME=VALUE" : undefined,
  },
);

const gofkaVersionMax = int(
  "internal.gofka.version.max",
  "32767",
  "low",
  "Highest gofka.version that the node claims to support, for upgrade tests.",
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
  httpApi,
  httpLoginListeners,
  httpTlsListener,
  httpSchemaRegistry,
  httpConnect,
  metricsTopics,
  tracingEndpoint,
  tracingRatio,
  tracingHeaders,
  gofkaVersionMax,
];

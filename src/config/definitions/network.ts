// Keys for listeners, connections and request memory.

import type { ConfigDefinition } from "../definition.ts";
import { int, intMax, list, long, string } from "../definition.ts";

export const networkDefinitions: readonly ConfigDefinition[] = [
  list(
    "listeners",
    "PLAINTEXT://:9092",
    "high",
    "Where the node listens, as a list of `NAME://host:port`; an empty host means every interface, port 0 any free port.",
    { nonEmpty: true, scope: "per-broker" },
  ),
  list(
    "advertised.listeners",
    null,
    "high",
    "Addresses advertised to clients, as a list of `NAME://host:port`; defaults to `listeners`.",
    { nonEmpty: true },
  ),
  string(
    "listener.security.protocol.map",
    "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT",
    "low",
    "Security protocol of each listener name, as `NAME:PROTOCOL` pairs.",
    { scope: "per-broker" },
  ),
  list("early.start.listeners", null, "high", "Listeners opened before authorization is ready."),
  string("inter.broker.listener.name", null, "medium", "Listener for traffic between nodes."),
  string(
    "security.inter.broker.protocol",
    "PLAINTEXT",
    "medium",
    "Security protocol for traffic between nodes when no listener name is given.",
    { oneOf: ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"] },
  ),
  int(
    "socket.listen.backlog.size",
    "50",
    "medium",
    "Maximum number of connections waiting to be accepted.",
    {
      atLeast: 1,
    },
  ),
  int(
    "socket.receive.buffer.bytes",
    "102400",
    "high",
    "Kernel receive buffer of a connection; -1 uses the OS default.",
  ),
  int(
    "socket.send.buffer.bytes",
    "102400",
    "high",
    "Kernel send buffer of a connection; -1 uses the OS default.",
  ),
  int(
    "socket.request.max.bytes",
    "104857600",
    "high",
    "Maximum request size; a larger request closes the connection.",
    {
      atLeast: 1,
    },
  ),
  long(
    "socket.connection.setup.timeout.ms",
    "10000",
    "medium",
    "How long the first attempt to connect to another node may take.",
  ),
  long(
    "socket.connection.setup.timeout.max.ms",
    "30000",
    "medium",
    "Maximum timeout for connecting to another node, which grows with each attempt.",
  ),
  long(
    "connections.max.idle.ms",
    "600000",
    "medium",
    "A connection with no traffic for this long is closed.",
  ),
  long(
    "connections.max.reauth.ms",
    "0",
    "medium",
    "How long a login stays valid before the client must reauthenticate; 0 means forever.",
  ),
  int(
    "connection.failed.authentication.delay.ms",
    "100",
    "low",
    "Delay before closing a connection whose login failed.",
    { atLeast: 0 },
  ),
  int("max.connections", intMax, "medium", "Maximum number of connections to the node.", {
    atLeast: 0,
    scope: "cluster-wide",
  }),
  int(
    "max.connections.per.ip",
    intMax,
    "medium",
    "Maximum number of connections from one address.",
    {
      atLeast: 0,
      scope: "cluster-wide",
    },
  ),
  string(
    "max.connections.per.ip.overrides",
    "",
    "medium",
    "Connection limits for individual addresses, as `address:count` pairs.",
    { scope: "cluster-wide" },
  ),
  int(
    "max.connection.creation.rate",
    intMax,
    "medium",
    "Maximum number of new connections per second.",
    {
      atLeast: 0,
      scope: "cluster-wide",
    },
  ),
  int(
    "queued.max.requests",
    "500",
    "high",
    "Number of queued requests at which the node stops reading more.",
    { atLeast: 1 },
  ),
  long(
    "queued.max.request.bytes",
    "-1",
    "medium",
    "Bytes of requests in memory at which the node stops reading more.",
  ),
  int(
    "request.timeout.ms",
    "30000",
    "high",
    "How long the node waits for a response from another node or from its own controller.",
  ),
  int(
    "max.request.partition.size.limit",
    "2000",
    "medium",
    "Maximum number of partitions in a DescribeTopicPartitions response.",
    { atLeast: 1 },
  ),
  int(
    "fetch.max.bytes",
    "57671680",
    "medium",
    "Maximum size of a Fetch response; a single larger batch is still delivered.",
    { atLeast: 1024 },
  ),
  int(
    "max.incremental.fetch.session.cache.slots",
    "1000",
    "medium",
    "Maximum number of fetch sessions.",
    { atLeast: 0 },
  ),
  int(
    "fetch.purgatory.purge.interval.requests",
    "1000",
    "medium",
    "How often Kafka clears finished fetches from its purgatory, in requests.",
  ),
  int(
    "producer.purgatory.purge.interval.requests",
    "1000",
    "medium",
    "How often Kafka clears finished produces from its purgatory, in requests.",
  ),
  int(
    "delete.records.purgatory.purge.interval.requests",
    "1",
    "medium",
    "How often Kafka clears finished record deletions from its purgatory, in requests.",
  ),
  int(
    "share.fetch.purgatory.purge.interval.requests",
    "1000",
    "medium",
    "How often Kafka clears finished share fetches from its purgatory, in requests.",
  ),
];

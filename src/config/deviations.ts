// ------------------------------------------------------------------ defaults that differ from
// Kafka's

export type Deviation = { readonly key: string; readonly value: string; readonly why: string };

export const deviations: readonly Deviation[] = [
  {
    key: "node.id",
    value: "1",
    why: "Required in Kafka. A single node should start without a config file.",
  },
  {
    key: "process.roles",
    value: "broker,controller",
    why: "Required in Kafka. A single node has both roles.",
  },
  {
    key: "controller.listener.names",
    value: "CONTROLLER",
    why: "Required in Kafka. Gofka provides a default.",
  },
  {
    key: "listeners",
    value: "PLAINTEXT://127.0.0.1:9092",
    why: "Kafka listens on every interface. Without authentication, only loopback is safe.",
  },
  {
    key: "log.dir",
    value: "gofka-data",
    why: "Kafka's /tmp/kafka-logs doesn't survive a reboot.",
  },
  {
    key: "queued.max.request.bytes",
    value: "134217728",
    why: "Kafka's -1 lets requests exhaust memory. Gofka bounds every buffer.",
  },
  {
    key: "sasl.server.max.receive.size",
    value: "65536",
    why: "Kafka accepts 512 KiB from unauthenticated clients. No login needs more than 64 KiB.",
  },
  {
    key: "socket.listen.backlog.size",
    value: "511",
    why: "Kafka's 50 suits its dedicated acceptor thread. In Gofka, clients that all reconnect at once would overflow it and wait a second for TCP to retry.",
  },
];

// What the attributes of spans are called: those of OpenTelemetry's conventions for messaging, which may still change, and our
// own beside them. docs/HISTORY.md shows this table.

export const attributes = {
  system: ["messaging.system", "always `kafka`"],
  operation: ["messaging.operation.name", "the API, as `Produce`"],
  operationType: [
    "messaging.operation.type",
    "`send`, `receive` or `settle`, where it is one of these",
  ],
  topic: ["messaging.destination.name", "the topic, where there is one"],
  partition: ["messaging.destination.partition.id", "the partition, where there is one"],
  group: ["messaging.consumer.group.name", "the group that the request names"],
  client: ["messaging.client.id", "the client id"],
  records: ["messaging.batch.message_count", "records that were written"],
  offset: [
    "messaging.kafka.offset",
    "the offset of the first of them, where there is one partition",
  ],
  peer: ["network.peer.address", "where the client is"],
  error: ["error.type", "the first error in the answer, by Kafka's name"],
  node: ["gofka.node.id", "the node that served it"],
  queue: ["gofka.wait.queue", "ms: behind other requests, at the front door and at the partition"],
  hop: ["gofka.wait.hop", "ms: on the way between worker threads, and until these had time for it"],
  append: ["gofka.wait.append", "ms: checked and written to the log's file"],
  sync: ["gofka.wait.sync", "ms: until it was on disk, where that is waited for"],
  replication: ["gofka.wait.replication", "ms: until all replicas in sync had it"],
  others: ["gofka.wait.others", "ms: for records to come, or for the other members of a group"],
  throttle: ["gofka.wait.throttle", "ms: for so long the client is to pause by its quota"],
} as const;

export type Attribute = keyof typeof attributes;
export type Facts = { readonly [Name in Attribute]?: string | number | undefined };

/** Without those that are not known, and waits of nothing. */
export function named(facts: Facts): Record<string, string | number> {
  const known: Record<string, string | number> = {};
  for (const name of Object.keys(facts) as Attribute[]) {
    const value = facts[name];
    if (value === undefined || value === "") continue;
    const [key] = attributes[name];
    if (value === 0 && key.startsWith("gofka.wait.")) continue;
    known[key] = typeof value === "number" ? Math.round(value * 1_000) / 1_000 : value;
  }
  return known;
}

// Keys that Kafka 4 has removed. They're accepted with a warning, because an upgrade shouldn't fail
// over a setting that has no effect.

const zookeeper = "ZooKeeper is no longer used";
const formats = "the record format is always v2";
const levels = "the metadata version of the cluster decides";

const removedKeys: ReadonlyMap<string, string> = new Map([
  ["advertised.host.name", "see `advertised.listeners`"],
  ["advertised.port", "see `advertised.listeners`"],
  ["host.name", "see `listeners`"],
  ["port", "see `listeners`"],
  ["auto.include.jmx.reporter", "Gofka runs without Java, and so without JMX"],
  ["broker.id.generation.enable", "set `node.id`"],
  ["reserved.broker.max.id", "set `node.id`"],
  ["control.plane.listener.name", "see `controller.listener.names`"],
  ["controlled.shutdown.max.retries", zookeeper],
  ["controlled.shutdown.retry.backoff.ms", zookeeper],
  ["eligible.leader.replicas.enable", levels],
  ["group.coordinator.new.enable", "the newer group coordinator is the only one"],
  ["inter.broker.protocol.version", levels],
  ["leader.imbalance.per.broker.percentage", zookeeper],
  ["log.message.downconversion.enable", formats],
  ["log.message.format.version", formats],
  [
    "log.message.timestamp.difference.max.ms",
    "see `log.message.timestamp.before.max.ms` and `log.message.timestamp.after.max.ms`",
  ],
  ["offsets.commit.required.acks", "commits always wait for all in-sync replicas"],
  ["quota.consumer.default", "quotas are set with AlterClientQuotas"],
  ["quota.producer.default", "quotas are set with AlterClientQuotas"],
]);

/** Explains why a removed key has no effect. Returns undefined for any other key. */
export function whyRemoved(key: string): string | undefined {
  if (key.startsWith("zookeeper.") || key.startsWith("password.encoder.")) return zookeeper;
  return removedKeys.get(key);
}

// Families of settings that Kafka checks against each other. Each family has one valid set, plus
// variants with one to three random changes, so that every rule both passes and fails.

import { Prng } from "../../../src/base/prng.ts";

type Settings = Readonly<Record<string, string>>;
type Family = { readonly good: Settings; readonly others: readonly string[] };

const PER_FAMILY = 60;

function intervals(kind: string): Family {
  const of = (what: string, [least, own, most]: readonly string[]): Settings => ({
    [`group.${kind}.min.${what}`]: least!,
    [`group.${kind}.${what}`]: own!,
    [`group.${kind}.max.${what}`]: most!,
  });
  return {
    good: {
      ...of("heartbeat.interval.ms", ["10", "20", "30"]),
      ...of("session.timeout.ms", ["30", "40", "50"]),
      ...of("assignment.interval.ms", ["0", "10", "20"]),
    },
    others: ["5", "10", "20", "30", "40", "50", "60"],
  };
}

const families: readonly Family[] = [
  intervals("consumer"),
  intervals("share"),
  intervals("streams"),
  {
    good: {
      "group.share.min.delivery.count.limit": "3",
      "group.share.delivery.count.limit": "5",
      "group.share.max.delivery.count.limit": "7",
      "group.share.min.partition.max.record.locks": "1000",
      "group.share.partition.max.record.locks": "2000",
      "group.share.max.partition.max.record.locks": "4000",
      "group.share.min.record.lock.duration.ms": "2000",
      "group.share.record.lock.duration.ms": "3000",
      "group.share.max.record.lock.duration.ms": "40000",
      "group.share.max.size": "100",
      "group.share.max.share.sessions": "200",
      "group.streams.num.standby.replicas": "1",
      "group.streams.max.standby.replicas": "2",
    },
    others: ["1", "2", "4", "5", "6", "10", "100", "1500", "3000", "30000"],
  },
  {
    good: {
      "replica.fetch.wait.max.ms": "500",
      "replica.socket.timeout.ms": "600",
      "replica.lag.time.max.ms": "700",
      "broker.heartbeat.interval.ms": "100",
      "broker.session.timeout.ms": "1000",
      "group.min.session.timeout.ms": "10",
      "group.max.session.timeout.ms": "100",
    },
    others: ["-1", "0", "50", "499", "500", "650", "1000", "5000"],
  },
  {
    good: {
      "log.retention.ms": "1000",
      "log.retention.minutes": "1",
      "log.retention.bytes": "1000",
      "log.local.retention.ms": "500",
      "log.local.retention.bytes": "500",
      "log.roll.ms": "1000",
      "log.roll.jitter.ms": "10",
      "log.cleaner.min.compaction.lag.ms": "10",
      "log.cleaner.max.compaction.lag.ms": "20",
      "log.flush.interval.ms": "100",
      "log.flush.scheduler.interval.ms": "100",
    },
    others: ["-2", "-1", "0", "1", "15", "500", "999", "5000"],
  },
  {
    good: {
      "log.cleaner.threads": "2",
      "log.cleaner.dedupe.buffer.size": "2097153",
    },
    others: ["0", "1", "2", "3", "1048576", "1048577", "2097152"],
  },
  {
    good: {
      "queued.max.request.bytes": "2000",
      "socket.request.max.bytes": "1000",
      "max.connections.per.ip": "5",
      "max.connections.per.ip.overrides": "127.0.0.1:5",
      "max.connections": "10",
      "node.id": "1",
      "broker.id": "1",
    },
    others: ["-1", "0", "1", "2", "999", "2000", "5000"],
  },
];

export function relatedSettings(): readonly Settings[] {
  return families.flatMap(({ good, others }, at) => {
    const random = new Prng(at + 1, "related settings");
    const drawn = Array.from({ length: PER_FAMILY }, () => {
      const changed: Record<string, string> = { ...good };
      for (let n = random.between(1, 3); n > 0; n--) {
        changed[random.pick(Object.keys(good))] = random.pick(others);
      }
      return changed;
    });
    return [good, ...drawn];
  });
}

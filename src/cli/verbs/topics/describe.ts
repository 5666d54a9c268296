// `gofka topics describe`.

import { describeConfigs } from "../../../../clients/node/src/admin/configs.ts";
import { listOffsets } from "../../../../clients/node/src/admin/offsets.ts";
import type { DescribedTopic } from "../../../../clients/node/src/admin/topics.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { ExitCode, explainError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { counted } from "../../../reports/text.ts";
import { chooseNames } from "../choose.ts";

export const command = verb({
  description: "show the partitions, replicas and settings of topics",
  takes: "[TOPIC...]",
  names: "topics",
  gives: {
    topic: "topic name",
    id: "topic ID; null if unknown",
    replicas: "replication factor",
    settings: "settings that are set on the topic itself",
    records: {
      description: "number of offsets in all partitions, including compacted records",
    },
    partitions: {
      description: "the topic's partitions",
      of: {
        partition: "partition number",
        leader: "ID of the leader; null if none",
        replicas: "brokers with a replica, preferred leader first",
        inSync: "in-sync replicas",
        begin: "log start offset; null if unknown",
        end: "log end offset; null if unknown",
      },
    },
  },
  examples: ["topics describe orders", "topics describe 'orders-*' --format json"],
  async run({ args, show, say, progress, requests: connect }) {
    const requests = await connect();
    const all = await describeTopics(requests, null);
    const seen = all.filter(({ isInternal }) => !isInternal || args.words.length > 0);
    const names = new Set(
      chooseNames(
        "topic",
        args.words,
        seen.map(({ name }) => name),
      ),
    );
    const topics = seen.filter(({ name }) => names.has(name));
    progress(`describing ${counted(topics.length, "topic")}`);
    const [settings, { ends, errors }] = await Promise.all([
      settingsOf(requests, topics),
      endsOf(requests, topics),
    ]);
    const rows = topics.map(({ name, topicId, partitions }) => {
      const described = partitions.map(({ partition, leader, replicas, isr }) => ({
        partition,
        leader: leader < 0 ? null : leader,
        replicas,
        inSync: isr,
        begin: ends.get(`earliest ${name} ${partition}`) ?? null,
        end: ends.get(`latest ${name} ${partition}`) ?? null,
      }));
      return {
        topic: name,
        id: topicId,
        replicas: partitions[0]?.replicas.length ?? 0,
        settings: settings.get(name) ?? {},
        records: described.reduce((sum, { begin, end }) => sum + (end ?? 0) - (begin ?? 0), 0),
        partitions: described,
      };
    });
    show(rows.sort((a, b) => (a.topic < b.topic ? -1 : 1)));
    const leaderless = rows.flatMap(({ topic, partitions }) =>
      partitions
        .filter(({ leader }) => leader === null)
        .map(({ partition }) => `${topic}-${partition}`),
    );
    if (leaderless.length > 0) {
      say(`gofka: ${leaderless[0]} has no leader; run 'gofka cluster health' for details`);
    }
    for (const error of errors) say(`gofka: some offsets are unavailable: ${error}`);
    return errors.size === 0 ? ExitCode.OK : ExitCode.FAILED;
  },
});

type Requests = Parameters<typeof describeTopics>[0];

async function settingsOf(
  requests: Requests,
  topics: readonly DescribedTopic[],
): Promise<ReadonlyMap<string, Readonly<Record<string, string | null>>>> {
  const resources = topics.map(({ name }) => ({ type: "topic", name }) as const);
  const described = await describeConfigs(requests, resources);
  return new Map(
    described.map(({ name, configs }) => {
      const own = configs.filter(({ source }) => source === "topic");
      return [name, Object.fromEntries(own.map((config) => [config.name, config.value]))];
    }),
  );
}

type Ends = {
  /** Offsets keyed by "earliest|latest TOPIC PARTITION". Unknown offsets are absent. */
  readonly ends: ReadonlyMap<string, number>;
  /** Reasons for the absent offsets. */
  readonly errors: ReadonlySet<string>;
};

async function endsOf(requests: Requests, topics: readonly DescribedTopic[]): Promise<Ends> {
  const led = topics.flatMap(({ name: topic, partitions }) =>
    partitions.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic, partition })),
  );
  const ends = new Map<string, number>();
  const errors = new Set<string>();
  await Promise.all(
    (["earliest", "latest"] as const).map(async (at) => {
      for (const each of await listOffsets(
        requests,
        led.map((one) => ({ ...one, at })),
      )) {
        if (each.error === null) ends.set(`${at} ${each.topic} ${each.partition}`, each.offset);
        else errors.add(explainError(each.error).message);
      }
    }),
  );
  return { ends, errors };
}

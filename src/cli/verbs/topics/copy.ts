// `gofka topics copy`.

import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import { Consumer } from "../../../../clients/node/src/consumer.ts";
import { connectWith, kafkaOptionsOf } from "../../frame/connect.ts";
import { verb } from "../../frame/verb.ts";
import type { MovedRecords } from "../../records/new-topic.ts";
import {
  aboutRetention,
  fillNewTopic,
  newTopicFields,
  newTopicOptions,
} from "../../records/new-topic.ts";
import { placesToRead } from "../../records/places-to-read.ts";
import { knownTopic } from "./known-topic.ts";

export const command = verb({
  what: "copies a topic, also into another cluster",
  takes: "TOPIC NEW-TOPIC",
  names: "topics",
  changes: true,
  options: {
    "--to-server": { what: "brokers of the other cluster", value: "HOST:PORT" },
    ...newTopicOptions,
  },
  gives: newTopicFields,
  isOne: true,
  more:
    "The new topic must not exist yet. It gets the partitions and the settings of the old one. Records that are written after the " +
    `copy has begun are left out, and so are those of open transactions. ${aboutRetention}`,
  examples: ["topics copy orders orders-2027", "topics copy orders orders --to-server test:9092"],
  async run(call) {
    const { given, show } = call;
    const [from = "", topic = ""] = given.words;
    const source = await call.requests();
    const server = given.text("--to-server");
    const options = await kafkaOptionsOf(given);
    const target =
      server === undefined ? source : await connectWith({ ...options, brokers: server });
    try {
      const { configs, partitions } = await knownTopic(source, from);
      const model = { configs, partitions: partitions.length };
      show([await fillNewTopic(call, target, topic, model, () => recordsOf(source, from))]);
    } finally {
      if (target !== source) target.cluster.close();
    }
  },
});

async function* recordsOf(source: AdminRequests, topic: string): AsyncGenerator<MovedRecords> {
  const places = await placesToRead(source, {
    topics: [topic],
    partitions: [],
    from: { at: "earliest" },
    until: { at: "latest" },
    readCommitted: true,
  });
  const consumer = new Consumer(source.cluster, places, { readCommitted: true });
  try {
    for (;;) {
      const records = await consumer.next();
      if (records === undefined) return;
      yield records;
    }
  } finally {
    consumer.close();
  }
}

// `gofka topics copy`.

import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import { Consumer } from "../../../../clients/node/src/consumer.ts";
import { connectWith, kafkaOptionsOf } from "../../frame/connect.ts";
import { verb } from "../../frame/verb.ts";
import type { MovedRecords } from "../../records/new-topic.ts";
import {
  aboutRetention,
  fillNewTopic,
  knownTopic,
  newTopicFields,
  newTopicOptions,
} from "../../records/new-topic.ts";
import { assignmentsFor } from "../../records/read-range.ts";

export const command = verb({
  description: "copy a topic within a cluster or to another one",
  takes: "TOPIC NEW-TOPIC",
  names: "topics",
  changes: true,
  options: {
    "--to-server": { description: "brokers of the destination cluster", value: "HOST:PORT" },
    ...newTopicOptions,
  },
  gives: newTopicFields,
  isOne: true,
  details: `The new topic must not exist. It gets the source's partition count and settings. Records written
after the copy starts and records of open transactions are not copied.
${aboutRetention}`,
  examples: ["topics copy orders orders-2027", "topics copy orders orders --to-server test:9092"],
  async run(call) {
    const { args, show } = call;
    const [from = "", topic = ""] = args.words;
    const source = await call.requests();
    const server = args.text("--to-server");
    const options = await kafkaOptionsOf(args);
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
  const places = await assignmentsFor(source, {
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

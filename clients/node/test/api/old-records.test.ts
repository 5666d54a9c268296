// The consumer and the commands against a broker whose segments hold records from before Kafka
// 0.11.

import { strict as assert } from "node:assert";
import { after, before, describe, it } from "node:test";
import { Kafka } from "../../src/index.ts";
import { gofkaAt } from "../../../../test/cli/verbs/stage.ts";
import { asSample, samples } from "../../../../protocol/test/kafka/old-records/samples.ts";
import type { OldKafka } from "../../../../test/support/old-kafka.ts";
import { startOldKafka } from "../../../../test/support/old-kafka.ts";
import { scratchDirectory } from "../../../../test/support/scratch.ts";

/** End offset of the samples. */
const OLD_END = 259;
const damaged = { ...samples[0]!, name: "damaged", bytes: Buffer.from(samples[0]!.bytes) };
damaged.bytes[12]! ^= 1;
const segments = [...samples, damaged];

let broker: OldKafka;
let kafka: Kafka;
before(async () => {
  broker = await startOldKafka({ "log.retention.ms": -1 }, (topic, offset) =>
    offset < OLD_END ? segments.find(({ name }) => name === topic)?.bytes : undefined,
  );
  kafka = new Kafka({ brokers: broker.bootstrapServers });
  await using producer = kafka.producer();
  for (const { name: topic } of segments) {
    const hidden = Array.from({ length: OLD_END }, () => ({ value: "hidden" }));
    await producer.send({ topic, messages: hidden });
    await producer.send({ topic, messages: [{ value: "new" }] });
  }
});
after(async () => await broker.stop());

describe("records in formats 0 and 1", () => {
  for (const { name: topic, records } of samples) {
    it(`are read by a consumer, followed by the newer records: ${topic}`, async () => {
      await using consumer = kafka.consumer({ groupId: topic });
      consumer.assign([{ topic, partition: 0, offset: 101 }]);
      const read = [];
      for await (const message of consumer) {
        if (String(message.value) === "new") break;
        read.push(asSample(message));
      }
      assert.deepEqual(read, records.slice(1));
    });
  }

  for (const topic of ["format-0-none", "format-1-gzip"]) {
    it(`are consumed, exported, imported and copied by commands: ${topic}`, async (t) => {
      const run = gofkaAt(broker.bootstrapServers);
      const outputOf = async (line: string): Promise<string> => {
        const { code, out, err } = await run(line);
        assert.equal(code, 0, err);
        return out;
      };
      const recordsOf = async (name: string) =>
        (await outputOf(`consume ${name} --until end --format json`))
          .trim()
          .split("\n")
          .map((line) => (JSON.parse(line) as { value: string | null }).value);
      const { records } = samples.find(({ name }) => name === topic)!;
      const values = [...records.map(({ value }) => value && atob(value)), "new"];
      assert.deepEqual(await recordsOf(topic), values);
      const folder = scratchDirectory(t);
      await outputOf(`topics export ${topic} ${folder}`);
      await outputOf(`topics import ${folder} ${topic}-imported`);
      assert.deepEqual(await recordsOf(`${topic}-imported`), values);
      await outputOf(`topics copy ${topic} ${topic}-copy`);
      assert.deepEqual(await recordsOf(`${topic}-copy`), values);
    });
  }

  it("make consume and export fail if their checksum is wrong", async (t) => {
    const run = gofkaAt(broker.bootstrapServers);
    for (const line of ["consume damaged", `topics export damaged ${scratchDirectory(t)}`]) {
      const { code, err } = await run(line);
      assert.notEqual(code, 0);
      assert.match(err, /damaged-0 at/);
    }
  });
});

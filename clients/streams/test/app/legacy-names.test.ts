// Applications with state under the generated names of Gofka 0.1.0, of Kafka Streams, or of both.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { after, before, test } from "node:test";
import { Gofka } from "../../../../src/library/index.ts";
import type { StreamsOptions } from "../../src/index.ts";
import { Streams, StreamsBuilder, text, tumbling } from "../../src/index.ts";
import { Bench } from "./bench.ts";

const KAFKA = "KSTREAM-AGGREGATE-STATE-STORE-0000000002";
const LEGACY = "KSTREAM-AGGREGATE-STATE-STORE-0000000003";

let node: Gofka;
let bench: Bench;
const directory = mkdtempSync(`${tmpdir()}/gofka-streams-`);

before(async () => {
  node = await Gofka.start();
  bench = new Bench(node);
});
after(async () => {
  bench.close();
  await node.stop();
  rmSync(directory, { recursive: true });
});

type Run = Partial<StreamsOptions> & { readonly store?: string };

/**
 * Returns a function that runs a windowed count on one more record. `store` sets the store's name.
 */
async function counter(applicationId: string) {
  const input = await bench.topic(1);
  return async ({ store, ...options }: Run = {}) => {
    const warnings: string[] = [];
    const warn = (line: string): void => void warnings.push(line);
    const counted = Promise.withResolvers<number>();
    const builder = new StreamsBuilder();
    const counts = builder
      .stream(input, { key: text, value: text })
      .groupBy(({ value }) => value, { key: text })
      .windowedBy(tumbling("1d"))
      .count(store === undefined ? {} : { store });
    counts.toStream().forEach(({ value }) => counted.resolve(value));
    const logger = { debug() {}, info() {}, warn, error: warn };
    const given = { ...bench.options, applicationId, logger, cacheBytesMax: 0, ...options };
    await using app = new Streams(builder.build(), given);
    await app.start();
    await bench.write(input, [{ value: "a", timestampMs: 1_000 }]);
    const count = await counted.promise;
    const asked = app.ask(counts.store!, (rows) => rows.get({ key: "a", start: 0, end: 864e5 }));
    assert.equal(asked?.value, count);
    const restored = app.metrics().find(({ name }) => name === "restore-total");
    return { count, warnings, restored: restored?.value };
  };
}

test("a windowed count continues with the state of Kafka Streams", async () => {
  const run = await counter("from-java");
  await run({ store: KAFKA });
  assert.deepEqual(await run(), { count: 2, warnings: [], restored: 1 });
});

test("a windowed count continues with the topics and on-disk state of Gofka 0.1.0", async () => {
  const run = await counter("upgraded");
  const stateDirectory = `${directory}/upgraded`;
  await run({ store: LEGACY, stateDirectory });
  assert.deepEqual(await run({ stateDirectory }), { count: 2, warnings: [], restored: 0 });
  assert.deepEqual(await run(), { count: 3, warnings: [], restored: 2 });
});

test("prefers 0.1.0 state when both names have state, unless generatedNames is set", async () => {
  const run = await counter("both");
  await run({ store: KAFKA });
  await run({ store: LEGACY });
  await run({ store: LEGACY });
  const { count, warnings } = await run();
  assert.equal(count, 3);
  assert.match(warnings.join(), /0\.1\.0 \(both-.*03-changelog.*02-changelog.*Set generatedNames/);
  const chosen = await run({ generatedNames: "kafka" });
  assert.equal(chosen.count, 2);
  assert.match(chosen.warnings.join(), /03-changelog isn't used by this topology, and may hold st/);
  assert.doesNotMatch([...warnings, ...chosen.warnings].join(), /delete|reset/i);
});

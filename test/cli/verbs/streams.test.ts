import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { Streams, StreamsBuilder, text } from "../../../clients/streams/src/index.ts";
import { Bench } from "../../../clients/streams/test/app/bench.ts";
import { gofkaAt, rowsOf } from "./stage.ts";

describe("gofka streams", () => {
  let node: Gofka;
  let bench: Bench;
  let run: ReturnType<typeof gofkaAt>;
  const words = ["a", "b", "a"].map((value) => ({ value }));

  before(async () => {
    node = await Gofka.start();
    bench = new Bench(node);
    run = gofkaAt(node.bootstrapServers);
    await run("topics create words --partitions 2");
    await run("topics create counts --partitions 1");
  });
  after(async () => {
    bench.close();
    await node.stop();
  });

  /** Runs the application until the count of `a` reaches `until`. */
  async function count(until: number): Promise<Streams> {
    const builder = new StreamsBuilder();
    builder
      .stream("words", { key: text, value: text })
      .groupBy(({ value }) => value, { key: text, name: "by-word" })
      .count({ store: "counts" })
      .toStream()
      .to("counts");
    const app = new Streams(builder.build(), {
      ...bench.options,
      applicationId: "counting",
      commitIntervalMs: 50,
    });
    await app.start();
    await bench.write("words", words);
    await bench.until("counts", (counts) => counts.get("a") === until);
    return app;
  }

  it("describes an application, and resets it once it has stopped", async () => {
    const app = await count(2);
    const [listed] = await rowsOf(run, "streams list");
    assert.deepEqual(
      [listed!["application"], listed!["state"], listed!["members"], listed!["topics"]],
      ["counting", "Stable", 1, 2],
    );
    const rows = await rowsOf(run, "streams describe counting");
    const kinds = new Set(rows.map(({ topic, kind }) => `${String(kind)} ${String(topic)}`));
    assert.deepEqual([...kinds].toSorted(), [
      "changelog counting-counts-changelog",
      "input words",
      "repartition counting-by-word-repartition",
    ]);
    const early = await run("streams reset counting --yes");
    assert.equal(early.code, 1);
    assert.match(early.err, /counting is still running with 1 member; stop it first/);
    await app.close();

    const plan = await rowsOf(run, "streams reset counting --dry-run");
    assert.deepEqual(new Set(plan.map(({ does }) => does)), new Set(["read", "delete"]));
    const nowhere = join(tmpdir(), `gofka-no-state-${process.pid}`);
    const looked = await run(`streams reset counting --dry-run --state-dir ${nowhere}`);
    assert.match(looked.err, /no application state found in /);
    assert.equal(existsSync(nowhere), false);
    const reset = await run("streams reset counting --yes");
    assert.equal(reset.code, 0, reset.err);
    // The three old words are counted again from zero, plus three new ones.
    const again = await count(4);
    await again.close();
  });
});

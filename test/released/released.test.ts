// Opens data that released versions left after a kill or a clean stop, and checks every record,
// setting and committed offset. Then restarts the node and checks again.

import { strict as assert } from "node:assert";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { Gofka } from "../../src/library/index.ts";
import { TestClient } from "../support/kafka-client.ts";
import { scratchDirectory } from "../support/scratch.ts";
import { unpack } from "./archive.ts";
import { clusterConfig, lookAtCluster, moveToFreePorts } from "./cluster-content.ts";
import { authorizer, look, sendAgain } from "./content.ts";

/** Keeps the sample's committed offsets from expiring. */
const config = {
  ...authorizer,
  "offsets.retention.minutes": 2_000_000,
  "log.cleaner.enable": false,
};
const samples = readdirSync(import.meta.dirname).flatMap(
  (file) => /^(.+)\.tar\.gz$/.exec(file)?.[1] ?? [],
);
const formats = samples.filter((name) => name.startsWith("format-"));

function expectedOf(name: string): unknown {
  return JSON.parse(readFileSync(join(import.meta.dirname, `${name}.json`), "utf8"));
}

for (const name of formats) {
  describe(`data of ${name}`, () => {
    for (const end of ["killed", "stopped"]) {
      it(`opens intact after the node was ${end}`, async (t) => {
        const scratch = scratchDirectory(t);
        unpack(name, scratch);
        for (let life = 0; life < 2; life++) {
          const dataDir = join(scratch, end);
          await using node = await Gofka.start({ dataDir, config, logLevel: "silent" });
          using client = new TestClient(node.bootstrapServers);
          await sendAgain(client);
          assert.deepEqual(await look(client, node.bootstrapServers), expectedOf(name));
        }
      });
    }
  });
}

for (const name of samples.filter((each) => each.startsWith("cluster-"))) {
  it(`the three-node data of ${name} opens intact`, async (t) => {
    const dataDir = scratchDirectory(t);
    unpack(name, dataDir);
    await moveToFreePorts(dataDir);
    await using cluster = await Gofka.startCluster({ dataDir, config: clusterConfig });
    assert.deepEqual(await lookAtCluster(cluster.bootstrapServers), expectedOf(name));
  });
}

it("there is a sample of each format", () => {
  assert.deepEqual(formats.toSorted(), ["format-1", "format-2", "format-3"]);
});

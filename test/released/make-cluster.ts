// Records the data that three nodes of a version write (see README.md).
//
//   node test/released/make-cluster.ts cluster-N /path/to/that/version

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type * as Library from "../../src/library/index.ts";
import { must } from "../foreign/harness.ts";
import { pack } from "./archive.ts";
import { clusterConfig, fillCluster, lookAtCluster } from "./cluster-content.ts";

const [name, path] = process.argv.slice(2);
if (name === undefined || path === undefined) throw new Error("make-cluster.ts NAME VERSION");
const { Gofka } = (await import(join(resolve(path), "src/library/index.ts"))) as typeof Library;

const dataDir = mkdtempSync(join(tmpdir(), "released-"));
const cluster = await Gofka.startCluster({ dataDir, config: clusterConfig });
await fillCluster(cluster.bootstrapServers);
// The other nodes start a new term, and this one has to catch up.
const leader = await cluster.controller();
await leader.kill();
await cluster.controller();
await leader.start();
const expected = await lookAtCluster(cluster.bootstrapServers);
await cluster.stop();
for (const { nodeId } of cluster.nodes) rmSync(join(dataDir, `node-${nodeId}.log`));

pack(name, dataDir);
writeFileSync(join(import.meta.dirname, `${name}.json`), `${JSON.stringify(expected)}\n`);
await must("npx", ["oxfmt", import.meta.dirname]);
rmSync(dataDir, { recursive: true });

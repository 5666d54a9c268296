// Records the data that a version of Gofka writes (see README.md).
//
//   node test/released/make.ts format-N /path/to/that/version/src/main.ts

import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { must } from "../foreign/harness.ts";
import { TestClient } from "../support/kafka-client.ts";
import { Program } from "../support/node-process.ts";
import { pack } from "./archive.ts";
import { authorizer, fill, look } from "./content.ts";

const [name, main] = process.argv.slice(2);
if (name === undefined || main === undefined) throw new Error("make.ts NAME MAIN");

const scratch = mkdtempSync(join(tmpdir(), "released-"));
const data = join(scratch, "running");
const settings = Object.entries({
  "offsets.topic.num.partitions": 2,
  "transaction.state.log.num.partitions": 1,
  "log.cleaner.enable": false,
  ...authorizer,
});
const words = [main, "start", "--port", "0", "--data-dir", data];
const node = new Program([
  ...words,
  ...settings.flatMap(([key, value]) => ["--set", `${key}=${value}`]),
]);
const bootstrap = await node.ready();
const client = new TestClient(bootstrap);
await fill(client, bootstrap);
const expected = await look(client, bootstrap);
client.close();
// All writes are done, so this copy matches what a kill would leave.
cpSync(data, join(scratch, "killed"), { recursive: true });
node.signal("SIGTERM");
await node.ended();
cpSync(data, join(scratch, "stopped"), { recursive: true });

rmSync(data, { recursive: true });
pack(name, scratch);
writeFileSync(join(import.meta.dirname, `${name}.json`), `${JSON.stringify(expected)}\n`);
await must("npx", ["oxfmt", import.meta.dirname]);
rmSync(scratch, { recursive: true });

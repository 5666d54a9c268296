// A program that starts a node or a cluster, uses it, and never stops it. keep-alive.test.ts runs it.

import type { ClusterOptions, GofkaOptions } from "../../src/library/index.ts";
import { Gofka } from "../../src/library/index.ts";
import { TestClient } from "../support/kafka-client.ts";

const options = JSON.parse(process.argv[2]!) as ClusterOptions & GofkaOptions;
const started = await ("nodes" in options ? Gofka.startCluster(options) : Gofka.start(options));
const client = new TestClient(started.bootstrapServers.split(",")[0]!);
await client.createTopic("t", 1);
await client.produce("t", 0, ["a"], { compression: "gzip" });
client.close();
// While these calls wait, nothing else keeps the process alive.
if (started instanceof Gofka) await started.groups();
else {
  await started.nodes[2]!.kill();
  await started.nodes[2]!.start();
  started.nodes[2]!.pause();
  console.log(`data in ${started.directory}`);
}
console.log(`idle at ${started.bootstrapServers}`);

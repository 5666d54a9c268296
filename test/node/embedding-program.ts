// Starts a node, uses it and stops it. embedding.test.ts runs this program and waits for it to
// exit.

import { Gofka } from "../../src/library/index.ts";
import { TestClient } from "../support/kafka-client.ts";

const [hosts = "0", dataDir = ""] = process.argv.slice(2);
const node = await Gofka.start({ workers: Number(hosts), dataDir });
const client = new TestClient(node.bootstrapServers);
await client.createTopic("t", 2);
await client.produce("t", 1, ["a", "b"], { compression: "gzip" });
await client.values("t", 1);
client.close();
await node.stop();
process.stdout.write("stopped\n");

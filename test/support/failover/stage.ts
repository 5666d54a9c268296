// Sets up a failover test: three node processes, a topic with three replicas, and its writers and
// readers.

import { Client } from "../../../clients/node/src/promises.ts";
import { Gofka } from "../../../src/library/index.ts";
import { tcpSockets } from "../../../src/net/sockets.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import { realRandom } from "../../../protocol/src/adapters/random.ts";
import { GroupReader } from "./group-reader.ts";
import { ownWriter } from "./own-writer.ts";
import { FailoverStory } from "./story.ts";

const TOPIC = "led";
const PARTITIONS = 3;
const config = {
  // Only matters for a paused leader. A killed one is detected immediately.
  "broker.session.timeout.ms": 3_000,
  "broker.heartbeat.interval.ms": 500,
};

export async function withFailoverStory(
  tell: (story: FailoverStory, client: Client, partitions: number) => Promise<void>,
): Promise<void> {
  await using cluster = await Gofka.startCluster({ config });
  const bootstrap = cluster.nodes.map(({ bootstrapServers }) => {
    const [host, port] = bootstrapServers.split(":") as [string, string];
    return { host, port: Number(port) };
  });
  const ports = { sockets: tcpSockets, clock: realClock, random: realRandom };
  using client = new Client(ports, { bootstrap, requestTimeoutMs: 5_000 });
  const configs = { "min.insync.replicas": "2" };
  await client.createTopic({ name: TOPIC, partitions: PARTITIONS, replicationFactor: 3, configs });
  const indexes = Array.from({ length: PARTITIONS }, (_, partition) => partition);
  const writers = indexes.map((partition) => ownWriter(client, TOPIC, partition));
  const groups = (["classic", "consumer"] as const).map(
    (protocol) => new GroupReader(client, TOPIC, PARTITIONS, protocol),
  );
  const story = new FailoverStory(cluster.nodes, TOPIC, writers, groups);
  try {
    await tell(story, client, PARTITIONS);
  } finally {
    story.abandon();
  }
}

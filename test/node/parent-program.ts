// Starts a cluster, pauses one of its nodes, and waits to be killed.

import { Gofka } from "../../src/library/index.ts";

const cluster = await Gofka.startCluster({ nodes: 2, dataDir: process.argv[2]! });
cluster.nodes[1]!.pause();
process.stdout.write("one runs and one is paused\n");

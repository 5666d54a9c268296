// Runs the simulator's transaction workload over real sockets: clients transfer money and copy
// records. They also abort, abandon transactions, fence each other and send requests late. No
// transaction may be partial, lost or duplicated.
//
//   node test/foreign/money.ts [--against gofka|kafka] [--seconds 60] [--seed 1] [--protocol new|old]
//   node test/foreign/money.ts --nodes 3 [...]      also kills (-9) or pauses the nodes in turn

import { parseArgs } from "node:util";
import { setTimeout as sleep } from "node:timers/promises";
import { Prng } from "../../src/base/prng.ts";
import { Admin } from "../../clients/node/src/admin.ts";
import { Cluster } from "../../clients/node/src/cluster.ts";
import { Gofka } from "../../src/library/index.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { drawTransactions } from "../../simulator/src/workload/transactions/config.ts";
import type { TransactionDraw } from "../../simulator/src/workload/transactions/config.ts";
import type { TransactionalClient } from "../../simulator/src/workload/transactions/client.ts";
import { transactionTopics } from "../../simulator/src/workload/transactions/topics.ts";
import { TransactionWork } from "../../simulator/src/workload/transactions/workload.ts";
import { Verdict } from "../../simulator/src/core/verdict.ts";
import type { FailingNode } from "../support/failover/story.ts";
import { against, Checks } from "./harness.ts";

const WELL_MS = 5_000;
const FAILED_MS = 6_000;

const { values: given } = parseArgs({
  strict: false,
  options: {
    seconds: { type: "string", default: "60" },
    seed: { type: "string", default: "1" },
    protocol: { type: "string" },
    nodes: { type: "string", default: "1" },
  },
});
const prng = new Prng(Number(given.seed), "money");
const draw: TransactionDraw = {
  ...drawTransactions(prng),
  movers: 2,
  copiers: 2,
  abandonPerMille: 30,
  latePerMille: 100,
  zombieMs: 2_000,
  ...(given.protocol === undefined ? {} : { protocol: given.protocol === "old" ? "old" : "new" }),
};

type Place = { readonly bootstrap: string; readonly replicas: number };

async function runWorkload(checks: Checks, { bootstrap: servers, replicas }: Place): Promise<void> {
  console.log(JSON.stringify(draw));
  const bootstrap = servers.split(",").map((server) => {
    const [host = "", port = ""] = server.split(":");
    return { host, port: Number(port) };
  });
  const verdict = new Verdict(() => performance.now());
  const newClient = (name: string): TransactionalClient => ({
    name,
    cluster: new Cluster(
      { sockets: tcpSockets, clock: realClock },
      { bootstrap, requestTimeoutMs: 5_000, clientId: name },
    ),
    prng: prng.stream(name),
    verdict,
    nowMs: () => performance.now(),
    after: (delayMs, run) => void setTimeout(run, delayMs),
  });
  const admin = new Admin(newClient("admin").cluster);
  for (const topic of transactionTopics(draw)) {
    const { promise, resolve } = Promise.withResolvers<unknown>();
    const { "gofka.flush.policy": _, ...own } = topic.configs;
    const configs = { ...own, "min.insync.replicas": String(Math.min(2, replicas)) };
    admin.createTopics([{ ...topic, configs, replicationFactor: replicas }], resolve);
    await promise;
  }
  const work = new TransactionWork(draw);
  const working = work.jobs().map((job, at) => job(newClient(`client-${at}`)));
  const untilMs = performance.now() + Number(given.seconds) * 1_000;
  while (performance.now() < untilMs && verdict.violation === undefined) await sleep(100);
  for (const each of working) each.quiet = true;
  const reader = work.newReader(newClient("reader"));
  const until = async (isOver: () => boolean, delay: () => string): Promise<void> => {
    const lastMs = performance.now() + draw.timeoutMs + 60_000;
    while (!isOver() && performance.now() < lastMs) await sleep(100);
    if (!isOver()) throw new Error(delay());
  };
  await checks.check("every transaction ends and is copied", () => {
    const isCopied = (): boolean => reader.isWhole && work.isCopied(reader);
    return until(isCopied, () => `${work.copied}; ${reader.delay}`);
  });
  const last = work.newReader(newClient("last reader"));
  const isRead = (): boolean => last.isWhole;
  await checks.check("the last copies are read", () => until(isRead, () => last.delay));
  await checks.check("no transaction is partial, lost or duplicated", () => {
    work.check(verdict, last);
    const { violation } = verdict;
    if (violation !== undefined) throw new Error(`${violation.invariant}: ${violation.detail}`);
    return work.summary;
  });
}

/** Kills or pauses the nodes in turn until `isOver`. Leaves all of them running. */
async function failInTurn(nodes: readonly FailingNode[], isOver: () => boolean): Promise<void> {
  for (let turn = 0; !isOver(); turn++) {
    await sleep(WELL_MS);
    const node = nodes[turn % nodes.length]!;
    const isKilled = turn % 3 !== 2;
    if (isKilled) await node.kill();
    else node.pause();
    await sleep(FAILED_MS * prng.float());
    if (isKilled) await node.start();
    else node.resume();
  }
}

if (given.nodes === "1") {
  await against((checks, bootstrap) => runWorkload(checks, { bootstrap, replicas: 1 }));
} else {
  const checks = new Checks();
  const config = { "broker.session.timeout.ms": 3_000, "broker.heartbeat.interval.ms": 500 };
  await using cluster = await Gofka.startCluster({ nodes: Number(given.nodes), config });
  const failUntilMs = performance.now() + Number(given.seconds) * 1_000;
  const failing = failInTurn(cluster.nodes, () => performance.now() > failUntilMs);
  await runWorkload(checks, { bootstrap: cluster.bootstrapServers, replicas: 3 });
  await failing;
  checks.finish();
}
process.exit();

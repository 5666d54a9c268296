// Monitors three nodes under load with Prometheus (Debian's build). Every dashboard query must
// return data, and alerts must fire when a node is killed and clear when it's back.
//
//   node test/foreign/prometheus.ts [--queries FILE]     FILE: additional queries, one per line

import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createWriteStream, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { Kafka } from "../../clients/node/src/index.ts";
import { dashboards } from "../../tools/monitoring/dashboards.ts";
import { panelQuery } from "../../tools/monitoring/files.ts";
import { freePorts } from "../support/node-cluster.ts";
import { Checks, scratch } from "./harness.ts";

const NODES = 3;
/** Long enough to compute rates over `SPAN`. */
const LOAD_MS = 25_000;
const SPAN = "15s";
const TOPIC = "orders";
const root = join(import.meta.dirname, "../..");
const { queries: file } = parseArgs({
  strict: false,
  options: { queries: { type: "string" } },
}).values;

const checks = new Checks();
const ports = await freePorts(2 * NODES + NODES + 1);
const [quorum, kafka, http] = [0, NODES, 2 * NODES].map((at) => ports.slice(at, at + NODES));
const prometheusPort = ports[3 * NODES]!;

function startNode(at: number): ChildProcess {
  const settings = {
    "node.id": at + 1,
    "controller.quorum.voters": quorum!.map((port, i) => `${i + 1}@127.0.0.1:${port}`).join(),
    listeners: `PLAINTEXT://127.0.0.1:${kafka![at]},CONTROLLER://127.0.0.1:${quorum![at]}`,
    "log.dirs": join(scratch, `node-${at + 1}`),
    "default.replication.factor": NODES,
    "min.insync.replicas": 2,
    "gofka.http.port": http![at],
  };
  const words = Object.entries(settings).flatMap(([key, value]) => ["--set", `${key}=${value}`]);
  const started = spawn(
    process.execPath,
    [join(root, "src/main.ts"), "start", "--workers", "1", ...words],
    { stdio: ["ignore", "pipe", "pipe"] },
  );
  const log = createWriteStream(join(scratch, `node-${at + 1}.log`), { flags: "a" });
  started.stdout.pipe(log);
  started.stderr.pipe(log);
  return started;
}

async function isReady(at: number): Promise<boolean> {
  const url = `http://127.0.0.1:${http![at]}/health/ready`;
  return await fetch(url).then(
    ({ ok }) => ok,
    () => false,
  );
}

async function waitFor(what: string, holds: () => Promise<boolean>, withinMs: number) {
  const untilMs = performance.now() + withinMs;
  while (!(await holds())) {
    assert.ok(performance.now() < untilMs, `${what}: timed out after ${withinMs / 1000} s`);
    await sleep(500);
  }
}

function startPrometheus(): ChildProcess {
  const rules = readFileSync(join(root, "deploy/monitoring/rules.yaml"), "utf8");
  // Shorten the alerts' `for` durations, which are up to an hour in production.
  writeFileSync(join(scratch, "rules.yaml"), rules.replaceAll(/^( +for: )\d+[mh]$/gm, "$12s"));
  const targets = JSON.stringify(http!.map((port) => `127.0.0.1:${port}`));
  const config = [
    "global: { scrape_interval: 1s, evaluation_interval: 1s }",
    "rule_files: [rules.yaml]",
    `scrape_configs: [{ job_name: gofka, static_configs: [{ targets: ${targets} }] }]`,
  ];
  writeFileSync(join(scratch, "prometheus.yaml"), `${config.join("\n")}\n`);
  return spawn(
    "prometheus",
    [
      `--config.file=${join(scratch, "prometheus.yaml")}`,
      `--storage.tsdb.path=${join(scratch, "prometheus")}`,
      `--web.listen-address=127.0.0.1:${prometheusPort}`,
    ],
    { stdio: "ignore" },
  );
}

type Result = readonly { readonly metric: Readonly<Record<string, string>> }[];

async function ask(expr: string): Promise<Result> {
  const query = expr
    .replaceAll("$__rate_interval", SPAN)
    // Match any value for dashboard variables and for the labels that Kubernetes would add.
    .replaceAll(/=~?"[^"]*\$[^"]*"/g, '=~".*"')
    .replaceAll('container="kafka"', 'container=~".*"');
  const words = new URLSearchParams({ query }).toString();
  const url = `http://127.0.0.1:${prometheusPort}/api/v1/query?${words}`;
  const answer = (await (await fetch(url)).json()) as {
    status: string;
    error?: string;
    data?: { result: Result };
  };
  assert.equal(answer.status, "success", `${answer.error}: ${query}`);
  return answer.data!.result;
}

async function isFiring(name: string): Promise<boolean> {
  return (await ask(`ALERTS{alertname="${name}",alertstate="firing"}`)).length > 0;
}

async function underLoad(body: () => Promise<void>): Promise<void> {
  const client = new Kafka({
    brokers: kafka!.map((port) => `127.0.0.1:${port}`),
    clientId: "shop",
  });
  const producer = client.producer();
  const consumer = client.consumer({ groupId: "kitchen" });
  await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
  await consumer.run({ eachMessage: async () => {} });
  let isOver = false;
  const sending = (async () => {
    for (let n = 0; !isOver; n++) {
      const messages = Array.from({ length: 50 }, (_, i) => ({ key: `${n}-${i}`, value: "x" }));
      await producer.send({ topic: TOPIC, messages });
      await sleep(50);
    }
  })();
  try {
    await body();
  } finally {
    isOver = true;
    await sending;
    await consumer.disconnect();
    await producer.disconnect();
  }
}

async function everyPanelHasData(): Promise<void> {
  for (const { title, rows } of dashboards) {
    await checks.check(title, async () => {
      const empty: string[] = [];
      let count = 0;
      for (const panel of rows.flatMap(({ panels }) => panels)) {
        for (const { expr } of panel.queries) {
          count += 1;
          if ((await ask(panelQuery(expr))).length === 0) empty.push(`${panel.title}: ${expr}`);
        }
      }
      assert.deepEqual(empty, [], "these queries returned no data");
      return `${count} queries`;
    });
  }
}

/** Runs queries from dashboards made for Kafka. Empty results are printed but don't fail. */
async function othersHaveData(path: string): Promise<void> {
  const queries = readFileSync(path, "utf8").split("\n").filter(Boolean);
  await checks.check(`queries in ${path}`, async () => {
    const empty: string[] = [];
    for (const query of queries) if ((await ask(query)).length === 0) empty.push(query);
    for (const query of empty) console.log(`      no data: ${query}`);
    return `${queries.length - empty.length} of ${queries.length} have data`;
  });
}

const nodes = Array.from({ length: NODES }, (_, at) => startNode(at));
const prometheus = startPrometheus();
try {
  await checks.check("three nodes are ready", () =>
    waitFor(
      "ready",
      async () => (await Promise.all([0, 1, 2].map(isReady))).every(Boolean),
      180_000,
    ),
  );
  const admin = new Kafka({ brokers: [`127.0.0.1:${kafka![0]}`] }).admin();
  await admin.createTopics({ topics: [{ topic: TOPIC, numPartitions: 6 }] });
  await underLoad(async () => {
    await sleep(LOAD_MS);
    await everyPanelHasData();
    if (typeof file === "string") await othersHaveData(file);
  });
  await checks.check("alerts fire when a node is killed", async () => {
    for (const name of ["GofkaNodeGone", "GofkaReplicasMissing"])
      assert.ok(!(await isFiring(name)));
    nodes[2]!.kill("SIGKILL");
    await once(nodes[2]!, "exit");
    for (const name of ["GofkaNodeGone", "GofkaReplicasMissing"]) {
      await waitFor(name, () => isFiring(name), 60_000);
    }
  });
  await checks.check("alerts clear when the node is back", async () => {
    nodes[2] = startNode(2);
    await waitFor("ready", () => isReady(2), 60_000);
    for (const name of ["GofkaNodeGone", "GofkaReplicasMissing"]) {
      await waitFor(`no ${name}`, async () => !(await isFiring(name)), 60_000);
    }
  });
  await admin.disconnect();
} finally {
  for (const child of [...nodes, prometheus]) child.kill("SIGTERM");
}
checks.finish();

// `gofka dev`.

import { createRequire } from "node:module";
import { monotonicMs, pause } from "../../../protocol/src/base/timers.ts";
import { createTopics, describeTopics } from "../../../clients/node/src/admin/topics.ts";
import { NODES_MAX } from "../cluster/plan.ts";
import type { DevCluster, DevPlan } from "../cluster/dev-cluster.ts";
import { startDevCluster } from "../cluster/dev-cluster.ts";
import { hasPresetCluster } from "../profiles/choice.ts";
import { Shutdown } from "../signals.ts";
import { connectWith } from "../frame/connect.ts";
import type { Args } from "../frame/given.ts";
import { integerOf } from "../frame/given.ts";
import { ExitCode, usageError } from "../frame/errors.ts";
import { verb } from "../frame/verb.ts";
import { logLevels, PORT_MAX } from "../options.ts";

const PARTITIONS_MAX = 10_000;
const STOP_WITHIN_MS = 4_000;
const SERVED_WITHIN_MS = 10_000;
const POLL_INTERVAL_MS = 20;

type WantedTopic = { readonly topic: string; readonly partitions: number };

export const command = verb({
  description: "start a local, in-memory node for development",
  isLocal: true,
  options: {
    "--port": {
      description:
        "port of the first node; others use the next ports (default: 9092 or the next free port)",
      value: "PORT",
    },
    "--topic": {
      description: "create a topic, with 1 partition unless specified",
      value: "NAME[:PARTITIONS]",
      isMany: true,
    },
    "--nodes": { description: `number of nodes, 1 to ${NODES_MAX} (default 1)`, value: "N" },
    "--data-dir": {
      description: "keep data in this directory (default: discard it on exit)",
      value: "DIR",
      names: "files",
    },
    "--open": {
      description: "accept clients from other machines and containers, without authentication",
    },
    "--advertise": {
      description:
        "address to advertise to clients, such as a published container port; implies --open",
      value: "HOST[:PORT]",
    },
    "--no-console": { description: "don't serve the web console and the REST API" },
    "--set": {
      description: "set a server.properties setting",
      value: "KEY=VALUE",
      isMany: true,
    },
    "--log-level": {
      description: "log level (default warn)",
      value: "LEVEL",
      among: logLevels,
    },
  },
  details: `The node advertises the address that each client connected to, so clients need no extra setup.
For production, use gofka start.`,
  examples: ["dev --topic orders:6", "dev --nodes 3 --data-dir ./kafka-data"],
  run: async ({ args, terminal, say }) => {
    const topics = args.all("--topic").map(topicOf);
    const shutdown = new Shutdown(STOP_WITHIN_MS);
    const plan = planOf(args, () => shutdown.failed());
    const running = await startDevCluster(plan);
    try {
      shutdown.ready();
      await create(topics, running.bootstrapServers, plan.nodes);
      terminal.write(screen(plan, topics, running, args));
      if (running.isNext) say(`port 9092 is in use; using ${running.port} instead`);
      // The cause of a failure has already been logged.
      return (await shutdown.requested) === "failed" ? ExitCode.FAILED : ExitCode.OK;
    } finally {
      await running.stop();
    }
  },
});

function planOf(args: Args, onFailed: () => void): DevPlan {
  const nodes = args.number("--nodes", { min: 1, max: NODES_MAX }) ?? 1;
  const port = args.number("--port", { max: PORT_MAX }) ?? null;
  const advertise = args.text("--advertise");
  if (nodes > 1 && advertise !== undefined) {
    throw usageError(
      "--advertise only works with one node; see deploy/compose.yaml for several nodes in containers",
    );
  }
  return {
    nodes,
    port,
    dataDir: args.text("--data-dir"),
    isOpen: args.has("--open") || advertise !== undefined,
    advertised: advertise === undefined ? undefined : addressOf(advertise, port ?? 9092),
    settings: {
      ...(args.has("--no-console") ? { "gofka.http.api": "false" } : { "gofka.http.port": "0" }),
      ...Object.fromEntries(args.pairs("--set")),
    },
    logLevel: logLevels.find((level) => level === args.text("--log-level")) ?? "warn",
    onFailed,
  };
}

/** Accepts `host`, `host:port`, `::1` or `[::1]:port`. */
function addressOf(text: string, port: number): string {
  if (/[\s,/]/.test(text)) throw usageError(`--advertise must be HOST[:PORT], got "${text}"`);
  const colons = text.split(":").length - 1;
  if (text.startsWith("[")) return text.endsWith("]") ? `${text}:${port}` : text;
  if (colons > 1) return `[${text}]:${port}`;
  return colons === 1 ? text : `${text}:${port}`;
}

function topicOf(text: string): WantedTopic {
  const [, topic = text, count = "1"] = /^(.*):(.*)$/.exec(text) ?? [];
  const range = { min: 1, max: PARTITIONS_MAX };
  return { topic, partitions: integerOf(`the partition count of --topic ${topic}`, count, range) };
}

/** Topics that already exist in the data directory are left unchanged. */
async function create(
  topics: readonly WantedTopic[],
  servers: string,
  nodes: number,
): Promise<void> {
  if (topics.length === 0) return;
  const requests = await connectWith({ brokers: servers });
  try {
    const plans = topics.map((topic) => ({ ...topic, replicationFactor: Math.min(nodes, 3) }));
    for (const { error } of await createTopics(requests, plans)) {
      if (error !== null && error.code !== "TOPIC_ALREADY_EXISTS") throw error;
    }
  } finally {
    requests.cluster.close();
  }
  const names = topics.map(({ topic }) => topic);
  await Promise.all(servers.split(",").map(async (server) => await untilServed(names, server)));
}

/** Waits until this node serves the topics. Nodes learn about a new topic at different times. */
async function untilServed(names: readonly string[], server: string): Promise<void> {
  const requests = await connectWith({ brokers: server });
  try {
    const untilMs = monotonicMs() + SERVED_WITHIN_MS;
    for (;;) {
      const topics = await describeTopics(requests, names);
      const isServed = topics.every(
        ({ error, partitions }) => error === null && partitions.every(({ leader }) => leader >= 0),
      );
      if (isServed || monotonicMs() > untilMs) return;
      await pause(POLL_INTERVAL_MS);
    }
  } finally {
    requests.cluster.close();
  }
}

function screen(
  plan: DevPlan,
  topics: readonly WantedTopic[],
  running: DevCluster,
  { environment }: Args,
): string {
  const { bootstrapServers: servers, consoleUrl } = running;
  const { version } = createRequire(import.meta.url)("gofka/package.json") as { version: string };
  const [first] = topics;
  const topic = first?.topic ?? "greetings";
  const where = plan.dataDir === undefined ? "in memory" : `in ${plan.dataDir}`;
  const nodes = plan.nodes === 1 ? "" : ` of ${plan.nodes} nodes`;
  const isDefault = servers === "localhost:9092" && !hasPresetCluster(environment);
  const at = isDefault ? "" : ` -b ${servers.split(",")[0]}`;
  const listed = topics.map((each) => `  topic ${each.topic}, partitions: ${each.partitions}\n`);
  const link = consoleUrl === null ? "" : `\n  Console: ${consoleUrl}\n`;
  return `Gofka ${version}${nodes} ready at ${servers}, data ${where}
${listed.join("")}${link}
  echo hello | npx gofka produce ${topic}${at}
  npx gofka consume ${topic}${at}

Press Ctrl-C to stop.
`;
}

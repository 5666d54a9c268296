// Measures the console's lists on a large node: the response time of each, and the CPU time that an
// open page costs the node's process. Linux only.
//
//   node bench/console.ts [TOPICS] [SECONDS] [PAGE...]
//
// SECONDS is how long each page stays open. It has to span the slowest reload of the catalog, which
// comes every 400 s at the full size.

import { setTimeout as sleep } from "node:timers/promises";
import type { LargeCluster } from "./console/large-cluster.ts";
import { groupOf, startLargeCluster, topicOf, TOPICS } from "./console/large-cluster.ts";

const [topics = TOPICS, seconds = topics / 24] = process.argv.slice(2).map(Number);
const chosen = process.argv.slice(4);
const REQUESTS = 100;
const PAGE_SIZE = 200;
/** As often as the console asks. */
const POLL_MS = 5_000;
const IDLE_SECONDS_MAX = 60;

/** Each request asks for another page, as when someone scrolls. */
const page = (n: number): string =>
  `page_size=${PAGE_SIZE}&page_start=${(n * PAGE_SIZE) % (topics - PAGE_SIZE)}`;

const lists: Readonly<Record<string, (n: number) => string>> = {
  topics: (n) => `/topic-summaries?${page(n)}`,
  "topics by size": (n) => `/topic-summaries?sort=-bytes&${page(n)}`,
  "topics by records": (n) => `/topic-summaries?sort=-records&${page(n)}`,
  "topics, searched": (n) => `/topic-summaries?search=s-${n}&${page(0)}`,
  groups: (n) => `/group-summaries?${page(n)}`,
  "groups by lag": (n) => `/group-summaries?sort=-lag&${page(n)}`,
  "groups of a topic": (n) => `/group-summaries?topic_name=${topicOf(n)}&${page(0)}`,
  "partitions of a topic": (n) => `/topics/${topicOf(n)}/partition-summaries`,
  "offsets of a group": (n) => `/consumer-groups/${groupOf(n)}/offsets`,
  search: (n) => `/search?q=${n}`,
  overview: () => "/overview",
  timeline: () => "/timeline",
  history: () => `/history?page_size=${PAGE_SIZE}`,
  "past cluster": () => `/moment?at_ms=${Date.now() - 1_000}`,
  "past topic": (n) => `/topics/${topicOf(n)}/moment?at_ms=${Date.now() - 1_000}`,
  nodes: () => "/node-summaries",
  reassignments: () => "/reassignments",
  transactions: () => "/transactions",
  "v3 topics": (n) => `/topics?${page(n)}`,
  "v3 topics, unpaged": () => "/topics",
  "v3 groups": (n) => `/consumer-groups?${page(n)}`,
};

const pages: Readonly<Record<string, string>> = {
  topics: lists["topics"]!(0),
  groups: lists["groups by lag"]!(0),
  overview: lists["overview"]!(0),
  nodes: lists["nodes"]!(0),
};

async function timeOf(url: string): Promise<number> {
  const startMs = performance.now();
  const response = await fetch(url);
  const text = await response.text();
  if (!response.ok) throw new Error(`${url}: ${text}`);
  return performance.now() - startMs;
}

const line = (name: string, cells: readonly (string | number)[]): string =>
  name.padEnd(24) + cells.map((cell) => `${cell}`.padStart(10)).join("");

/** Returns the times of the first request, the median and the 99th percentile, and the CPU time. */
async function timesOf(node: LargeCluster, urlOf: (n: number) => string): Promise<number[]> {
  const first = await timeOf(urlOf(0));
  const cpuBefore = node.usage().cpuSeconds;
  const times: number[] = [];
  for (let n = 1; n <= REQUESTS; n++) times.push(await timeOf(urlOf(n)));
  times.sort((a, b) => a - b);
  const percentile = (share: number): number => times[Math.ceil(REQUESTS * share) - 1]!;
  const cpuMs = ((node.usage().cpuSeconds - cpuBefore) * 1000) / REQUESTS;
  return [first, percentile(0.5), percentile(0.99), cpuMs].map(Math.round);
}

async function measureLists(node: LargeCluster, base: string): Promise<void> {
  console.log(line("", ["first ms", "p50 ms", "p99 ms", "CPU ms"]));
  for (const [name, pathOf] of Object.entries(lists)) {
    const times = await timesOf(node, (n) => base + pathOf(n)).catch((error: unknown) => {
      process.exitCode = 1;
      return [String(error)];
    });
    console.log(line(name, times));
  }
}

/** Returns the node's share of a core in percent, while a page polls `urls`. */
async function cpuOf(
  node: LargeCluster,
  forSeconds: number,
  urls: readonly string[] = [],
): Promise<number> {
  const [startMs, cpuBefore] = [performance.now(), node.usage().cpuSeconds];
  while (performance.now() - startMs < forSeconds * 1000) {
    await Promise.all([sleep(POLL_MS), ...urls.map(timeOf)]);
  }
  return ((node.usage().cpuSeconds - cpuBefore) * 100_000) / (performance.now() - startMs);
}

const node = await startLargeCluster(topics);
try {
  const clusters = (await (await fetch(`${node.url}/v3/clusters`)).json()) as {
    data: { cluster_id: string }[];
  };
  const base = `${node.url}/v3/clusters/${clusters.data[0]!.cluster_id}`;
  console.log(`${topics} topics, ${5 * topics} partitions, ${topics} groups`);
  await measureLists(node, base);
  const idle = await cpuOf(node, Math.min(seconds, IDLE_SECONDS_MAX));
  console.log(`no console: ${idle.toFixed(2)}% of a core`);
  for (const [name, path] of Object.entries(pages)) {
    if (chosen.length > 0 && !chosen.includes(name)) continue;
    // Every page also shows the timeline, and listens for change notices.
    const paths = [path, "/timeline", ...(name === "overview" ? ["/series"] : [])];
    const notices = await fetch(`${base}/events`);
    const open = await cpuOf(
      node,
      seconds,
      paths.map((each) => base + each),
    );
    await notices.body!.cancel();
    console.log(`${name} page open: ${open.toFixed(2)}%, or ${(open - idle).toFixed(2)}% more`);
  }
  console.log(`peak memory of the node: ${Math.round(node.usage().residentPeakMiB)} MiB`);
} finally {
  await node.stop();
}

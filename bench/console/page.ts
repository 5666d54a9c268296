// Measures the console in Chromium against the large cluster: the time to a screen's first view
// with the CPU slowed four times, the cost of scrolling, and the cost of a live tail.
//
//   node bench/console/page.ts [TOPICS]

import { setTimeout as sleep } from "node:timers/promises";
import type { Browser, Page } from "playwright-core";
import { Kafka } from "../../clients/node/src/index.ts";
import { ConsoleBrowser } from "../../console/test/browser.ts";
import { shopRecord } from "../../console/test/shop.ts";
import { startLargeCluster, topicOf, TOPICS } from "./large-cluster.ts";

const SLOWDOWN = 4;
const VIEWS = 7;
/** Time for a new tab's process to start, which would compete with the page for the cores. */
const TAB_START_MS = 700;
const SCROLLED_FRAMES = 240;
const TAIL_TOPIC = "live-tail";
const TAIL_PER_SECOND = 5_000;
const TAIL_SECONDS = 8;
const FIRST_ROW = "[aria-rowindex='2']:not(:has(.pending))";

/** The element whose appearance completes each screen's first view. */
const screens = {
  "/": ".summary p",
  "/topics": FIRST_ROW,
  "/groups": FIRST_ROW,
  [`/topics/${topicOf(0)}`]: FIRST_ROW,
};

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1]!;

/** Opens the page with an empty cache. Measures until `selector` is painted. */
async function firstView(browser: Browser, url: string, selector: string, rate: number) {
  await using page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  const devTools = await page.context().newCDPSession(page);
  await sleep(TAB_START_MS);
  await devTools.send("Emulation.setCPUThrottlingRate", { rate });
  await devTools.send("Performance.enable", { timeDomain: "threadTicks" });
  await page.addInitScript(`globalThis.firstView = new Promise((done) => {
    new MutationObserver((_, observer) => {
      if (document.querySelector(${JSON.stringify(selector)}) === null) return;
      observer.disconnect();
      requestAnimationFrame(() => setTimeout(() => done(performance.now())));
    }).observe(document, { childList: true, subtree: true });
  })`);
  await page.goto(url);
  const wallMs = Math.round(await page.evaluate<number>("firstView"));
  const { metrics } = await devTools.send("Performance.getMetrics");
  return {
    wallMs,
    cpuMs: Math.round(metrics.find(({ name }) => name === "TaskDuration")!.value * 1_000),
  };
}

/** Returns the CPU seconds that the page's main thread and its whole process spend during `work`. */
async function cpuOf(page: Page, work: () => Promise<unknown>) {
  const devTools = await page.context().newCDPSession(page);
  await devTools.send("Performance.enable");
  const read = async () => {
    const { metrics } = await devTools.send("Performance.getMetrics");
    return new Map(metrics.map(({ name, value }) => [name, value]));
  };
  const before = await read();
  await work();
  const after = await read();
  const spent = (name: string): number => after.get(name)! - before.get(name)!;
  return { thread: spent("ThreadTime"), process: spent("ProcessTime"), wall: spent("Timestamp") };
}

async function measureScrolling(browser: ConsoleBrowser): Promise<void> {
  const page = await browser.open("/topics");
  await page.locator(FIRST_ROW).waitFor();
  const scroll = `(async () => {
    for (let frame = 0; frame < ${SCROLLED_FRAMES}; frame++) {
      document.querySelector("[role=grid]").scrollTop += 108;
      await new Promise(requestAnimationFrame);
    }
  })()`;
  const { thread } = await cpuOf(page, () => page.evaluate(scroll));
  console.log(
    `scrolling three rows a frame: ${((thread * 1_000) / SCROLLED_FRAMES).toFixed(1)} ms of CPU a frame`,
  );
}

async function measureTail(browser: ConsoleBrowser, brokers: string): Promise<void> {
  const kafka = new Kafka({ brokers });
  await using admin = kafka.admin();
  await using producer = kafka.producer();
  await admin.createTopics({ topics: [{ topic: TAIL_TOPIC, numPartitions: 6 }] });
  const page = await browser.open(`/topics/${TAIL_TOPIC}?from=live`);
  await page.getByText("Live.").waitFor();
  const messages = Array.from({ length: TAIL_PER_SECOND / 10 }, (_, n) => shopRecord("orders", n));
  const { process, wall } = await cpuOf(page, async () => {
    const startMs = performance.now();
    for (let tenth = 1; tenth <= TAIL_SECONDS * 10; tenth++) {
      await producer.send({ topic: TAIL_TOPIC, messages });
      await sleep(Math.max(0, startMs + tenth * 100 - performance.now()));
    }
  });
  const rate = Math.round((TAIL_PER_SECOND * TAIL_SECONDS) / wall);
  console.log(`live tail of ${rate} records/s: ${((100 * process) / wall).toFixed(1)} % of a core`);
  await page.close();
  await admin.deleteTopics({ topics: [TAIL_TOPIC] });
}

const node = await startLargeCluster(Number(process.argv[2] ?? TOPICS));
const browser = await ConsoleBrowser.launch(node.url);
try {
  for (const [path, selector] of Object.entries(screens)) {
    const view = (rate: number) =>
      firstView(browser.context.browser()!, `${node.url}/console/gofka${path}`, selector, rate);
    const { cpuMs } = await view(1);
    const times: number[] = [];
    while (times.length < VIEWS) times.push((await view(SLOWDOWN)).wallMs);
    const slowed = `${median(times)} ms slowed (${times.join(", ")})`;
    console.log(`first view of ${path}: ${slowed}; ${cpuMs} ms of CPU at full speed`);
  }
  await measureScrolling(browser);
  await measureTail(browser, node.bootstrap);
} finally {
  await Promise.all([browser.close(), node.stop()]);
}

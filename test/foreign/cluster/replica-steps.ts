// Apache tool invocations for replicated topics: with all nodes up, with the third stopped, and
// after it restarts.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { isWhole, partitionsAt } from "../../support/failover/leader-view.ts";
import { scratch } from "../harness.ts";
import type { Step } from "./steps.ts";
import { step, tools } from "./steps.ts";
import type { ThreeNodes } from "./three-nodes.ts";
import { until } from "./until.ts";

const WITHIN_MS = 60_000;
const topics = "TopicCommand";
const election = "LeaderElectionCommand";
const reassign = `${tools}.reassign.ReassignPartitionsCommand`;

/** Topic name, replica assignment and min.insync.replicas. */
const placed = [
  ["placed-3-2", "1:2:3,2:3:1,3:1:2", 2],
  ["placed-3-3", "1:2:3,2:3:1,3:1:2", 3],
  ["placed-2-2", "1:2,2:3,3:1", 2],
  ["placed-1-1", "1,2,3", 1],
] as const;

/** Sorts the in-sync replicas by id, as Kafka does. */
const inOrder = (text: string): string =>
  text.replaceAll(/Isr: ([\d,]+)/g, (_, ids: string) => `Isr: ${ids.split(",").toSorted().join()}`);

function file(name: string, content: object): string {
  const path = join(scratch, name);
  writeFileSync(path, JSON.stringify(content));
  return path;
}

const moves = (replicas: readonly number[]): object => ({
  version: 1,
  partitions: [{ topic: "placed-3-2", partition: 0, replicas }],
});

const LATE = "placed-late";

async function allInSync(nodes: ThreeNodes, ...more: readonly string[]): Promise<void> {
  for (const topic of [...placed.map(([name]) => name), ...more]) {
    await until(`all replicas of ${topic} are in sync`, WITHIN_MS, async () => {
      const views = await Promise.all(
        nodes.running.map(({ bootstrap }) => partitionsAt(bootstrap, topic)),
      );
      return views.every((view) => view !== undefined && isWhole(view)) || undefined;
    });
  }
}

const describe = (filter: string, name: string, expect: RegExp): Step =>
  step(0, `--describe --topic placed.* ${filter}`, {
    name: `replicas: ${name}`,
    tool: topics,
    expect,
    normalise: inOrder,
  });

export const replicas: readonly Step[] = [
  ...placed.map(([topic, assignment, minInSync]) =>
    step(
      0,
      `--create --topic ${topic} --replica-assignment ${assignment} --config min.insync.replicas=${minInSync}`,
      { name: `replicas: create ${topic}`, tool: topics, expect: /Created topic/ },
    ),
  ),
  step(1, "--create --topic refused --replica-assignment 1:9", {
    name: "replicas: create on an unknown broker",
    tool: topics,
    expect: /broker 9/,
    behind: (nodes) => allInSync(nodes),
  }),
  {
    ...describe("", "all are in sync", /Isr: 1,2,3/),
    behind: async (nodes) => void (await nodes.stop(2)),
  },
  describe("", "the third node is stopped", /Elr: 3/),
  describe("--under-replicated-partitions", "under-replicated", /Isr: 1,2\s/),
  describe("--under-min-isr-partitions", "under min.insync.replicas", /placed-2-2/),
  describe("--at-min-isr-partitions", "at min.insync.replicas", /placed-3-2/),
  describe("--unavailable-partitions", "without a leader", /Leader: none/),
  ...(["preferred", "unclean"] as const).map((type) =>
    step(1, `--election-type ${type} --topic placed-1-1 --partition 2`, {
      name: `replicas: ${type} election without a candidate`,
      tool: election,
      expect: /could not be elected/,
    }),
  ),
  step(1, `--create --topic ${LATE} --partitions 1 --replication-factor 3`, {
    name: "replicas: create with a replica on a stopped node",
    tool: topics,
    expect: /Created topic/,
    behind: async (nodes) => {
      await nodes.start(2);
      await allInSync(nodes, LATE);
    },
  }),
  describe("--under-replicated-partitions", "all are in sync again", /^/),
  step(1, "--execute --reassignment-json-file", {
    name: "replicas: reassign a partition",
    tool: reassign,
    expect: /Successfully started/,
    words: (nodes) => [
      ...["--bootstrap-server", nodes.node(1).bootstrap, "--execute"],
      ...["--reassignment-json-file", file("move.json", moves([2, 3]))],
    ],
    normalise: (text) => text.replaceAll(/"log_dirs":\[[^\]]*\]/g, '"log_dirs":DIRECTORIES'),
    behind: (nodes) => allInSync(nodes),
  }),
  ...(
    [
      ["to an unknown broker", [2, 9], /Unknown broker id 9/],
      ["to the same broker twice", [2, 2], /duplicate entries/],
    ] as const
  ).map(([where, to, expect]) =>
    step(1, "", {
      name: `replicas: reassign a partition ${where}`,
      tool: reassign,
      expect,
      words: (nodes) => [
        ...["--bootstrap-server", nodes.node(1).bootstrap, "--execute"],
        ...["--reassignment-json-file", file("move.json", moves(to))],
      ],
    }),
  ),
];

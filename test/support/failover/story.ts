// Fails leaders one after another while writers and groups use their partitions. Each round kills
// or pauses a leader, waits for every writer to recover, brings the node back, and waits until all
// replicas are in sync. In the end, each partition must hold every record once and in order, and
// the groups must have read and committed them all.

import { strict as assert } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "../../../clients/node/src/promises.ts";
import type { Writer } from "./acknowledgements.ts";
import type { GroupReader } from "./group-reader.ts";
import { isWhole, partitionsAt } from "./leader-view.ts";

export type FailingNode = {
  readonly nodeId: number;
  readonly bootstrapServers: string;
  kill(): Promise<void>;
  start(): Promise<void>;
  pause(): void;
  resume(): void;
};

/** A way to take a node out of service and bring it back. */
export type Fault<Node extends FailingNode = FailingNode> = {
  readonly name: string;
  begin(node: Node): Promise<void>;
  end(node: Node): Promise<void>;
};

export const killed: Fault = {
  name: "kill -9",
  begin: (node) => node.kill(),
  end: (node) => node.start(),
};

export const paused: Fault = {
  name: "SIGSTOP",
  begin: async (node) => node.pause(),
  end: async (node) => node.resume(),
};

const WITHIN_MS = 60_000;
const LOOK_EVERY_MS = 20;
/** More records than any writer has in flight when its leader fails. */
const AGAIN_RECORDS = 100;

export class FailoverStory<Node extends FailingNode = FailingNode> {
  private readonly nodes: readonly Node[];
  private readonly topic: string;
  /** Writers, by partition. */
  private readonly writers: readonly Writer[];
  private readonly groups: readonly GroupReader[];
  /** Longest gap between any writer's acknowledgements, for each round. */
  readonly silencesMs: Record<string, number[]> = {};
  /** Records of all writers, once `verify` has read them back. */
  readonly tally = { acknowledged: 0, lost: 0, duplicated: 0 };

  constructor(
    nodes: readonly Node[],
    topic: string,
    writers: readonly Writer[],
    groups: readonly GroupReader[],
  ) {
    this.nodes = nodes;
    this.topic = topic;
    this.writers = writers;
    this.groups = groups;
  }

  async round(fault: Fault<Node>, partition: number): Promise<void> {
    const leader = await this.leaderOf(partition);
    for (const { heard } of this.writers) heard.watch();
    await fault.begin(leader);
    const before = this.counts();
    const read = this.groups.map((group) => group.read);
    try {
      await this.until(
        `all are acknowledged again after ${fault.name} of node ${leader.nodeId}`,
        () =>
          this.writers.every(
            ({ heard, waitsForPaused }, at) =>
              heard.count >= before[at]! + AGAIN_RECORDS ||
              (fault === paused && waitsForPaused === true),
          ),
      );
      const silences = this.writers.map(({ heard }) => heard.silenceMs);
      (this.silencesMs[fault.name] ??= []).push(Math.max(...silences));
      await this.until(`groups resume reading after ${fault.name} of node ${leader.nodeId}`, () =>
        this.groups.every((group, at) => group.read > read[at]!),
      );
    } finally {
      await fault.end(leader);
    }
  }

  /** Records acknowledged so far, by partition. */
  counts(): readonly number[] {
    return this.writers.map(({ heard }) => heard.count);
  }

  /** Stops all writers and readers after a test failure. */
  abandon(): void {
    for (const writer of this.writers) void writer.end();
    for (const group of this.groups) group.abandon();
  }

  /**
   * Stops the writers and groups, and compares the partitions with the acknowledged records.
   * Returns the record counts.
   */
  async verify(client: Client): Promise<readonly number[]> {
    await Promise.all(this.writers.map((writer) => writer.end()));
    const counts = this.counts();
    for (const { name, heard } of this.writers) assert.deepEqual(heard.refused, [], name);
    for (const [partition, count] of counts.entries()) {
      const { name } = this.writers[partition]!;
      await this.readBack(client, partition, count, name);
    }
    await this.until("groups have committed everything", () =>
      this.groups.every((group) => group.hasAll(counts)),
    );
    for (const group of this.groups) {
      assert.deepEqual(group.wrong, [], `the ${group.protocol} group`);
      assert.deepEqual(await group.end(), counts, `stored offsets of the ${group.protocol} group`);
    }
    return counts;
  }

  private async readBack(client: Client, partition: number, count: number, name: string) {
    const end = await client.offsetAt(this.topic, partition, -1);
    const text = new TextDecoder();
    const numbers: number[] = [];
    for await (const record of client.consumer([{ topic: this.topic, partition, offset: 0 }])) {
      numbers.push(Number(text.decode(record.value!)));
      if (record.offset + 1 >= end) break;
    }
    const distinct = new Set(numbers).size;
    const found = { lost: count - distinct, duplicated: numbers.length - distinct };
    this.tally.acknowledged += count;
    this.tally.lost += found.lost;
    this.tally.duplicated += found.duplicated;
    const firstOutOfOrder = numbers.findIndex((number, at) => number !== at);
    assert.deepEqual(
      { ...found, firstOutOfOrder },
      { lost: 0, duplicated: 0, firstOutOfOrder: -1 },
      name,
    );
  }

  /** Waits until every node reports all replicas in sync, then returns the leader. */
  async leaderOf(partition: number): Promise<Node> {
    let leaderId = -1;
    await this.until("all replicas are in sync", async () => {
      const views = await Promise.all(
        this.nodes.map((node) => partitionsAt(node.bootstrapServers, this.topic)),
      );
      const leaders = new Set(views.map((view) => view?.[partition]?.leaderId ?? -1));
      leaderId = [...leaders][0]!;
      return leaders.size === 1 && views.every((view) => view !== undefined && isWhole(view));
    });
    return this.nodes.find(({ nodeId }) => nodeId === leaderId)!;
  }

  private async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const untilMs = performance.now() + WITHIN_MS;
    while (!(await holds())) {
      if (performance.now() > untilMs) {
        throw new Error(`not within a minute: ${what}\n${this.shown}\n${await this.views()}`);
      }
      await sleep(LOOK_EVERY_MS);
    }
  }

  /** Describes the partitions as each responding node sees them. */
  private async views(): Promise<string> {
    const lines = this.nodes.map(async ({ nodeId, bootstrapServers }) => {
      const partitions = await partitionsAt(bootstrapServers, this.topic);
      return `node ${nodeId}: ${JSON.stringify(partitions)}`;
    });
    return (await Promise.all(lines)).join("\n");
  }

  private get shown(): string {
    const writers = this.writers.map(({ name, heard: { count, refused } }) => {
      return `${name}: ${count} acknowledged; ${refused.slice(-3).join("; ")}`;
    });
    const groups = this.groups.map(({ protocol, places, wrong, refusedCommits }) => {
      return `${protocol} group: ${places}; ${[...wrong, ...refusedCommits].slice(-3).join("; ")}`;
    });
    return [...writers, ...groups].join("\n");
  }
}

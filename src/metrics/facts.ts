// The input for one scrape: the node's report, preprocessed into the forms that most metrics need.

import type { ApiCounts, NodeCounts, TopicCounts } from "../actors/front-door/counters/reading.ts";
import { addUp, overListeners } from "../actors/front-door/counters/reading.ts";
import type { ControllerReading } from "../actors/controller/messages.ts";
import type { RaftReading } from "../actors/raft-node/messages.ts";
import type { GroupRow } from "../actors/meter/rows.ts";
import { groupRows } from "../actors/meter/rows.ts";
import type { NodeReport, RuntimeReport, WorkerReport } from "../node/node-report.ts";
import { BoundedNames, GrowingCounts, OTHERS } from "./cardinality.ts";
import { labels } from "./metric.ts";
import { Partitions } from "./partitions.ts";
import { Recent } from "./recent.ts";

const GROUPS_MAX = 2_000;
const CLIENTS_MAX = 200;
/** A client that is idle for this long is dropped, as in Kafka. */
const CLIENT_GONE_AFTER_MS = 60 * 60_000;

/** Process statistics from the operating system. */
export type ProcessFacts = {
  readonly cpuSeconds: number;
  readonly residentBytes: number;
  readonly startedMs: number;
  /** Monotonic, so unaffected by changes to the system clock. */
  readonly uptimeMs: number;
  /** Null if the operating system doesn't report it. */
  readonly openFiles: number | null;
  readonly disk: { readonly readBytes: number; readonly writtenBytes: number } | null;
};

export type CertificateFacts = { readonly listener: string; readonly expiresMs: number };

/** State that is kept between readings. */
export class Memory {
  readonly recent = new Recent();
  readonly topics: BoundedNames;
  readonly topicCounts = new GrowingCounts<TopicCounts>();
  readonly groups = new BoundedNames(GROUPS_MAX);
  readonly clients = new BoundedNames(CLIENTS_MAX);
  readonly clientCounts = new GrowingCounts<ClientBytes>();

  constructor(topicsMax: number) {
    this.topics = new BoundedNames(topicsMax);
  }
}

type ClientBytes = { readonly in: number; readonly out: number };
/** Clients without their own series are combined into one. */
export type Client = ClientBytes & { readonly user: string; readonly clientId: string };

export type Worker = { readonly index: number; readonly report: WorkerReport };
export type Progress = GroupRow & { readonly labels: string };

export type Surroundings = {
  readonly process: ProcessFacts;
  readonly certificates: readonly CertificateFacts[];
  readonly nowMs: number;
  /** Time that it took to collect the report. */
  readonly collectedMs: number;
};

export class Facts {
  readonly report: NodeReport;
  readonly around: Surroundings;
  readonly memory: Memory;
  readonly workers: readonly Worker[];
  /** Report of the metadata worker, if it's a dedicated one. */
  readonly aside: RuntimeReport | undefined;
  readonly counts: NodeCounts;
  readonly apis: readonly ApiCounts[];
  /**
   * Counts of all existing topics, keyed by label text. Topics without their own series are summed.
   */
  readonly topics: ReadonlyMap<string, TopicCounts>;
  readonly clients: readonly Client[];
  readonly partitions: Partitions;
  /** One entry per group and partition. */
  readonly progress: readonly Progress[];
  /** Sums per group and topic, including `(others)`. */
  readonly progressSummed: readonly Progress[];

  constructor(report: NodeReport, around: Surroundings, memory: Memory) {
    this.report = report;
    this.around = around;
    this.memory = memory;
    memory.recent.begin(around.process.uptimeMs);
    this.workers = report.workers.flatMap((each, index) =>
      each === null ? [] : [{ index, report: each }],
    );
    const isAside = report.metadata !== null && report.metadata.isAside;
    this.aside = isAside ? (report.metadata ?? undefined) : undefined;
    this.counts = addUp(this.workers.flatMap(({ report: { counters } }) => counters ?? []));
    this.apis = overListeners(this.counts.apis);

    const all = report.groups.flatMap(groupRows);
    this.partitions = new Partitions(this.workers.map(({ report: { partitions } }) => partitions));
    // Groups that are coordinated here may read topics that have no replica on this node.
    memory.topics.follow([...this.partitions.topics, ...all.map(({ topic }) => topic)]);
    this.partitions.divide(memory.topics);
    this.topics = this.#topicCounts();
    this.clients = this.#clientBytes();

    const groups = report.groups.flatMap((reading) => reading.groups);
    // Groups with offsets come first: their lag matters more than the members of the others.
    memory.groups.follow([...all, ...groups].map(({ groupId }) => groupId));
    const known = all.filter(
      ({ topic, groupId }) =>
        memory.topics.of(topic) !== OTHERS && memory.groups.of(groupId) !== OTHERS,
    );
    this.progress = known.map((row) => ({ ...row, labels: labelsOfGroup(row) }));
    this.progressSummed = this.#sumsOfGroups(all);
  }

  get raft(): RaftReading | null {
    return this.report.metadata?.raft ?? null;
  }

  get controller(): ControllerReading | null {
    return this.report.metadata?.controller ?? null;
  }

  /** Counters outlive their topics, so deleted topics have to be filtered out. */
  #topicCounts(): ReadonlyMap<string, TopicCounts> {
    const { topics: names, topicCounts } = this.memory;
    const exported = new Map<string, TopicCounts>();
    for (const [topic, counts] of this.counts.topics) {
      if (names.has(topic)) exported.set(labels({ topic }), counts);
    }
    topicCounts.follow(this.counts.topics, this.around.process.uptimeMs);
    const others = topicCounts.sumOfOthers((name) => name === OTHERS || names.isSummed(name));
    return others === undefined ? exported : exported.set(labels({ topic: OTHERS }), others);
  }

  #clientBytes(): readonly Client[] {
    const { clients: names, clientCounts } = this.memory;
    const counted = new Map<string, ClientBytes>();
    for (const { user, clientId, bytesIn, bytesOut } of this.counts.clients) {
      // A null and an empty client ID have the same label.
      const name = user === OTHERS ? OTHERS : JSON.stringify([user, clientId ?? ""]);
      const { in: before = 0, out = 0 } = counted.get(name) ?? {};
      counted.set(name, { in: before + bytesIn, out: out + bytesOut });
    }
    const { uptimeMs } = this.around.process;
    clientCounts.follow(counted, uptimeMs);
    const there = clientCounts.since(uptimeMs - CLIENT_GONE_AFTER_MS);
    names.follow(there.filter((name) => name !== OTHERS));
    const exported = [...counted].flatMap(([name, bytes]): Client[] => {
      if (!names.has(name)) return [];
      const [user, clientId] = JSON.parse(name) as [string, string];
      return [{ user, clientId, ...bytes }];
    });
    const others = clientCounts.sumOfOthers((name) => name === OTHERS || names.isSummed(name));
    return others === undefined
      ? exported
      : [...exported, { user: OTHERS, clientId: OTHERS, ...others }];
  }

  /** Sums over partitions, by group and topic. */
  #sumsOfGroups(rows: readonly GroupRow[]): readonly Progress[] {
    const { groups, topics } = this.memory;
    const sums = new Map<string, Progress>();
    for (const row of rows) {
      const named = { consumergroup: groups.of(row.groupId), topic: topics.of(row.topic) };
      const key = labels(named);
      const lag = Math.max(0, row.lag);
      const sum = sums.get(key);
      sums.set(key, {
        ...row,
        labels: key,
        lag: lag + (sum?.lag ?? 0),
        committedOffset: row.committedOffset + (sum?.committedOffset ?? 0),
      });
    }
    return [...sums.values()];
  }
}

function labelsOfGroup({ groupId, partition, topic }: GroupRow): string {
  return labels({ consumergroup: groupId, partition, topic });
}

// All that metrics are made of at one moment: what the node has told, put in the form that most of them want.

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
/** Who has asked nothing for so long has left, as in Kafka. */
const CLIENT_GONE_AFTER_MS = 60 * 60_000;

/** What the system tells of the process. */
export type ProcessFacts = {
  readonly cpuSeconds: number;
  readonly residentBytes: number;
  readonly startedMs: number;
  /** Since then, whatever becomes of the system's clock. */
  readonly uptimeMs: number;
  /** Null: the system does not tell. */
  readonly openFiles: number | null;
  readonly disk: { readonly readBytes: number; readonly writtenBytes: number } | null;
};

export type CertificateFacts = { readonly listener: string; readonly expiresMs: number };

/** What is remembered from one reading to the next. */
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
/** Those without series of their own are one. */
export type Client = ClientBytes & { readonly user: string; readonly clientId: string };

export type Worker = { readonly index: number; readonly report: WorkerReport };
export type Progress = GroupRow & { readonly labels: string };

export type Surroundings = {
  readonly process: ProcessFacts;
  readonly certificates: readonly CertificateFacts[];
  readonly nowMs: number;
  /** How long the node took to tell. */
  readonly collectedMs: number;
};

export class Facts {
  readonly report: NodeReport;
  readonly around: Surroundings;
  readonly memory: Memory;
  readonly workers: readonly Worker[];
  /** Of the metadata worker, where it is one of its own. */
  readonly aside: RuntimeReport | undefined;
  readonly counts: NodeCounts;
  readonly apis: readonly ApiCounts[];
  /** By their labels, of all topics that are there, those without series of their own as one. */
  readonly topics: ReadonlyMap<string, TopicCounts>;
  readonly clients: readonly Client[];
  readonly partitions: Partitions;
  /** Of each group in each partition. */
  readonly progress: readonly Progress[];
  /** Groups that have series of their own, with `(others)`. */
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
    // Groups that are coordinated here may read what lies on other nodes alone.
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

  /** Counters outlive their topics: of those that are gone nothing is told. */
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
      // As labels no client id and an empty one are the same.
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

  /** By group and topic, whichever partitions. */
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

// Watches a cluster for changes, with one poll that all of a caller's pages and streams share. A
// poll asks only for the brokers and the newest events, so it's cheap on any cluster. Nothing runs
// between requests.

import type {
  DescribedCluster,
  HistoryEvent,
  KafkaAdmin,
} from "../../../../clients/node/src/index.ts";
import { monotonicMs, wallMs } from "../../../../protocol/src/base/timers.ts";
import { kindOf } from "../../../reports/changes.ts";
import type { Caller } from "../../caller.ts";
import { Catalog } from "../../catalog/catalog.ts";
import { ApiError } from "../../errors.ts";
import { downOrSilent, findHistory, NODE_TIMEOUT_MS } from "./ask-history.ts";
import { RecentChanges } from "./recent-changes.ts";

export const areas = ["topics", "groups", "nodes", "settings"] as const;
export type Area = (typeof areas)[number];

export type Watched = {
  readonly cluster: DescribedCluster;
  /** Null if the cluster keeps no history. */
  readonly recent: RecentChanges | null;
  /** Nodes that are down or didn't answer. */
  readonly missingNodes: readonly number[];
  /** An area's number grows whenever something in it changes. */
  readonly versions: Readonly<Record<Area, number>>;
};

/** Requests within this time share a poll. */
const SHARED_FOR_MS = 250;
/** A cluster without a history is asked again after this long, in case a node was only busy. */
const NO_HISTORY_FOR_MS = 30_000;
/** An event can be stored this long after its time, since the nodes' clocks differ. */
const OVERLAP_MS = 5_000;
/** Reloads pick up changes of the caller's permissions. The rest is a multiple of their duration. */
const RELOAD_REST = { factor: 1_000, maxMs: 300_000 };

export class Watcher {
  readonly #admin: KafkaAdmin;
  readonly #catalog: Catalog;
  readonly #versions = { topics: 0, groups: 0, nodes: 0, settings: 0 };
  #poll: Promise<Watched> | undefined;
  /** This and the next two times are monotonic. Infinity while a poll is running. */
  #sharedUntilMs = 0;
  #noHistoryUntilMs = 0;
  #reloadMs = 0;
  /** Start of the next poll's events, on the nodes' clocks. */
  #fromMs = 0;
  #recent: RecentChanges | null = null;
  /** The brokers and the silent nodes at the last poll. */
  #brokers: string | undefined;
  #silent: readonly number[] = [];
  #isClosed = false;

  constructor(caller: Caller) {
    this.#admin = caller.admin;
    this.#catalog = caller.state(Catalog);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Time between two polls of a stream. A large cluster's catalog needs most of the CPU budget. */
  get pollEveryMs(): number {
    return this.#catalog.topics.isLarge ? 3_000 : 1_000;
  }

  /** Rejects if the cluster is unreachable. */
  poll(): Promise<Watched> {
    if (this.#poll === undefined || monotonicMs() > this.#sharedUntilMs) {
      this.#sharedUntilMs = Infinity;
      this.#poll = this.#look().finally(
        () => (this.#sharedUntilMs = monotonicMs() + SHARED_FOR_MS),
      );
    }
    return this.#poll;
  }

  close(): void {
    this.#isClosed = true;
  }

  /** A request after closing would make the client connect again. */
  get #openAdmin(): KafkaAdmin {
    if (this.#isClosed) throw new ApiError(503, "the session has ended; try again", 50003);
    return this.#admin;
  }

  async #look(): Promise<Watched> {
    const cluster = await this.#openAdmin.withTimeout(NODE_TIMEOUT_MS).describeBrokers();
    const brokers = JSON.stringify(cluster.brokers);
    if (this.#brokers !== undefined && brokers !== this.#brokers) this.#nodesChanged();
    this.#brokers = brokers;
    if (monotonicMs() >= this.#noHistoryUntilMs) await this.#readHistory();
    const missingNodes = downOrSilent(cluster, this.#silent);
    return { cluster, recent: this.#recent, missingNodes, versions: { ...this.#versions } };
  }

  /** Leaders have probably moved, and a node that returns brings the rebalances it recorded. */
  #nodesChanged(): void {
    for (const area of ["nodes", "topics", "groups"] as const) this.#versions[area] += 1;
    this.#catalog.topics.clear();
    this.#reloadMs = 0;
  }

  async #readHistory(): Promise<void> {
    const startMs = monotonicMs();
    const isReload = this.#recent === null || startMs >= this.#reloadMs;
    const fromMs = isReload ? 0 : this.#fromMs;
    const history = await findHistory(this.#openAdmin, { fromMs, clock: true });
    if (history === null) {
      this.#recent = null;
      this.#noHistoryUntilMs = monotonicMs() + NO_HISTORY_FOR_MS;
      return;
    }
    // The newest event can't mark the position: the caller may be unable to see the later ones.
    const nextMs = Math.max(this.#fromMs, (history.nowMs ?? wallMs()) - OVERLAP_MS);
    const latest = history.events.filter(({ atMs }) => atMs >= this.#fromMs);
    for (const event of this.#recent?.add(latest, nextMs) ?? []) this.#note(event);
    this.#fromMs = nextMs;
    if (isReload || history.isCut) {
      this.#recent = new RecentChanges(history.completeSinceMs, history.isCut);
      this.#recent.add(history.events, nextMs);
      const tookMs = monotonicMs() - startMs;
      this.#reloadMs = startMs + Math.min(tookMs * RELOAD_REST.factor, RELOAD_REST.maxMs);
    }
    const hasNodeReturned = this.#silent.some((nodeId) => !history.silent.includes(nodeId));
    if (hasNodeReturned && !isReload) this.#nodesChanged();
    this.#silent = history.silent;
  }

  #note(event: HistoryEvent): void {
    const kind = kindOf(event);
    this.#versions[kind === "partitions" ? "topics" : kind] += 1;
    if (event.what === "partitions") this.#catalog.topics.changed(event.topic);
    if (event.what === "shared") this.#catalog.groups.changed(event.group);
  }
}

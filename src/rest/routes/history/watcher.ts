// Watches a cluster for changes, with one poll that all of a caller's pages and streams share. A
// poll asks only for the brokers and the newest events, so it's cheap on any cluster. Nothing runs
// between requests.

import type {
  DescribedCluster,
  HistoryEvent,
  KafkaAdmin,
} from "../../../../clients/node/src/index.ts";
import { monotonicMs } from "../../../../protocol/src/base/timers.ts";
import { kindOf } from "../../../reports/changes.ts";
import type { Caller } from "../../caller.ts";
import { Catalog } from "../../catalog/catalog.ts";
import { ApiError } from "../../errors.ts";
import { findHistory, NODE_TIMEOUT_MS } from "./ask-history.ts";
import { OVERLAP_MS, RecentChanges } from "./recent-changes.ts";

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

export class Watcher {
  readonly #admin: KafkaAdmin;
  readonly #catalog: Catalog;
  readonly #versions = { topics: 0, groups: 0, nodes: 0, settings: 0 };
  #poll: Promise<Watched> | undefined;
  /** This and the following times are monotonic. Infinity while a poll is running. */
  #sharedUntilMs = 0;
  #noHistoryUntilMs = 0;
  #lastNewsMs = 0;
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
    const down = cluster.brokers.filter(({ isFenced }) => isFenced).map(({ nodeId }) => nodeId);
    const missingNodes = [...new Set([...down, ...this.#silent])];
    return { cluster, recent: this.#recent, missingNodes, versions: { ...this.#versions } };
  }

  /** Leaders have probably moved, and a node that returns brings the rebalances it recorded. */
  #nodesChanged(): void {
    for (const area of ["nodes", "topics", "groups"] as const) this.#versions[area] += 1;
    this.#catalog.topics.clear();
    this.#recent = null;
  }

  async #readHistory(): Promise<void> {
    const known = this.#recent;
    const isQuiet = monotonicMs() - this.#lastNewsMs > OVERLAP_MS;
    const fromMs = known === null ? 0 : known.newestMs + (isQuiet ? 1 : -OVERLAP_MS);
    const history = await findHistory(this.#openAdmin, { fromMs });
    if (history === null) {
      this.#recent = null;
      this.#noHistoryUntilMs = monotonicMs() + NO_HISTORY_FOR_MS;
      return;
    }
    const hasNodeReturned = this.#silent.some((nodeId) => !history.silent.includes(nodeId));
    this.#silent = history.silent;
    if (known !== null && hasNodeReturned) {
      this.#nodesChanged();
      return await this.#readHistory();
    }
    const recent =
      known === null || history.isCut
        ? new RecentChanges(history.completeSinceMs, history.isCut)
        : known;
    const fresh = recent.add(history.events);
    const isNews =
      fresh.length > 0 && (known === null || recent === known || recent.newestMs > known.newestMs);
    this.#recent = recent;
    if (!isNews) return;
    this.#lastNewsMs = monotonicMs();
    if (known !== null) for (const event of fresh) this.#note(event);
  }

  #note(event: HistoryEvent): void {
    const kind = kindOf(event);
    this.#versions[kind === "partitions" ? "topics" : kind] += 1;
    if (event.what === "partitions") this.#catalog.topics.changed(event.topic);
    if (event.what === "shared") this.#catalog.groups.changed(event.group);
  }
}

// A caller's cached facts about all topics and groups: `caller.state(Catalog)`. Lists read them, so
// no list asks the cluster once per row. A route about one topic or group asks the cluster itself.

import type { DescribedTopic, KafkaAdmin, ListedGroup } from "../../../clients/node/src/index.ts";
import { ClientError } from "../../../clients/node/src/index.ts";
import { monotonicMs, pause } from "../../../protocol/src/base/timers.ts";
import type { Loaded, Source } from "./facts.ts";
import { Facts } from "./facts.ts";
import type { GroupLag } from "./group-facts.ts";
import { loadGroups, loadLags } from "./group-facts.ts";
import type { TopicOffsets, TopicSizes } from "./topic-facts.ts";
import { loadOffsets, loadSizes, loadTopics } from "./topic-facts.ts";

/** Weight of one request of a long load. Other requests wait for at most one such slice. */
const SLICE_WEIGHT = 1_000;
/** A group costs about as much as this many partitions. */
const GROUP_WEIGHT = 5;
/** Weight of all catalogs on this thread. A unit takes about 100 bytes. */
const THREAD_WEIGHT_MAX = 1_500_000;
/** The cluster is checked at most this often. */
const CHECK_EVERY_MS = 1_000;
/** A list waits `CHECK_WAIT_MS` for a check, or to its end if it has lasted `CHECK_SLOW_MS`. */
const CHECK_WAIT_MS = 25;
const CHECK_SLOW_MS = 3_000;
/** Requests share a load, so a cluster that hangs holds them all up for this long. */
const TIMEOUT_MS = 10_000;

/** The catalogs on this thread, least recently used first. */
const catalogs = new Set<Catalog>();

export class Catalog {
  readonly topics: Facts<DescribedTopic>;
  readonly offsets: Facts<TopicOffsets>;
  readonly sizes: Facts<TopicSizes>;
  readonly groups: Facts<ListedGroup>;
  readonly lags: Facts<GroupLag>;
  /** SCRAM mechanisms by user. */
  readonly users: Facts<readonly string[]>;
  /** State by transactional id. */
  readonly transactions: Facts<string>;
  readonly #admin: KafkaAdmin;
  readonly #check = { startMs: -Infinity, isOver: true, hasFailed: false, done: Promise.resolve() };
  readonly #derived = new Map<unknown, { readonly versions: string; readonly value: unknown }>();
  #isClosed = false;

  /** Each rest is in proportion to what its load costs. bench/console.ts measures the total. */
  constructor(caller: { readonly admin: KafkaAdmin }) {
    const admin = (this.#admin = caller.admin.withTimeout(TIMEOUT_MS));
    const partitionsOf = ({ partitions }: DescribedTopic): number => partitions.length;
    this.topics = this.#facts({
      load: (names) => loadTopics(admin, names),
      weightOf: partitionsOf,
      restMs: 2,
    });
    this.offsets = this.#facts({
      ...this.#inSlices(this.topics, partitionsOf, loadOffsets),
      weightOf: ({ ends }) => ends.length,
      restMs: 8,
    });
    this.sizes = this.#facts({
      ...this.#inSlices(this.topics, partitionsOf, loadSizes),
      weightOf: ({ partitionBytes }) => partitionBytes.length,
      restMs: 8,
    });
    this.groups = this.#facts({
      load: (ids) => loadGroups(admin, ids),
      weightOf: () => 1,
      restMs: 3,
    });
    this.lags = this.#facts({
      ...this.#inSlices(this.groups, () => 2 * GROUP_WEIGHT, loadLags),
      weightOf: ({ partitions }) => GROUP_WEIGHT + partitions,
      restMs: 3,
    });
    const names = { weightOf: () => 1, restMs: 2 };
    this.users = this.#facts({ ...names, load: () => loadUsers(admin) });
    this.transactions = this.#facts({ ...names, load: () => loadTransactions(admin) });
  }

  /** Call this after creating, deleting, growing, trimming or moving a topic. */
  topicChanged(name: string): void {
    for (const facts of [this.topics, this.offsets, this.sizes]) facts.changed(name);
  }

  /** Call this after deleting a group or changing its offsets. */
  groupChanged(id: string): void {
    for (const facts of [this.groups, this.lags]) facts.changed(id);
  }

  /** Returns the result of `derive`, and reuses it until one of `sources` has a new version. */
  derived<T>(derive: (catalog: Catalog) => T, sources: readonly { readonly version: number }[]): T {
    const versions = sources.map(({ version }) => version).join();
    if (this.#derived.get(derive)?.versions !== versions) {
      this.#derived.set(derive, { versions, value: derive(this) });
    }
    return this.#derived.get(derive)!.value as T;
  }

  close(): void {
    this.#isClosed = true;
    catalogs.delete(this);
  }

  get #kinds() {
    const { topics, offsets, sizes, groups, lags, users, transactions } = this;
    return [topics, offsets, sizes, groups, lags, users, transactions];
  }

  #facts<Value>(source: Omit<Source<Value>, "checkReachable">): Facts<Value> {
    return new Facts({
      ...source,
      checkReachable: () => this.#checkReachable(),
      load: async (keys) => {
        this.#use();
        return await source.load(keys);
      },
    });
  }

  /** Returns a source that loads a value for each value of `base`. */
  #inSlices<Base, Value>(
    base: Facts<Base>,
    weightOf: (each: Base) => number,
    loadSlice: (admin: KafkaAdmin, slice: readonly Base[]) => Promise<Loaded<Value>>,
  ): Pick<Source<Value>, "base" | "load"> {
    const load = async (keys: readonly string[] | null): Promise<Loaded<Value>> => {
      const { values: bases } = await base.all();
      const wanted = keys?.flatMap((key) => bases.get(key) ?? []) ?? [...bases.values()];
      const values = new Map<string, Value>();
      let error: ClientError | null = null;
      for (const slice of slicesOf(wanted, weightOf)) {
        this.#use();
        const loaded = await loadSlice(this.#admin, slice);
        for (const [key, value] of loaded.values) values.set(key, value);
        error ??= loaded.error;
      }
      return { values, error };
    };
    return { base, load };
  }

  /** A busy broker doesn't delay cached lists, but a broker that is away fails them. */
  async #checkReachable(): Promise<void> {
    this.#use();
    const check = this.#check;
    if (check.isOver && monotonicMs() - check.startMs > CHECK_EVERY_MS) {
      check.startMs = monotonicMs();
      check.isOver = false;
      check.done = this.#admin.describeCluster().then(() => {});
      void Promise.allSettled([check.done]).then(([{ status }]) => {
        check.isOver = true;
        check.hasFailed = status === "rejected";
      });
    }
    const isInDoubt = check.hasFailed || monotonicMs() - check.startMs > CHECK_SLOW_MS;
    await (isInDoubt ? check.done : Promise.race([check.done, pause(CHECK_WAIT_MS)]));
  }

  /** Precedes each request. Empties the least recently used catalogs if memory is short. */
  #use(): void {
    // A request would make the client connect again.
    if (this.#isClosed) throw new ClientError("refused", "stopped", "the session has ended");
    catalogs.delete(this);
    catalogs.add(this);
    let weight = 0;
    for (const catalog of [...catalogs].reverse()) {
      for (const facts of catalog.#kinds) weight += facts.weight;
      if (weight <= THREAD_WEIGHT_MAX || catalog === this) continue;
      for (const facts of catalog.#kinds) facts.clear();
      catalog.#derived.clear();
      catalogs.delete(catalog);
    }
  }
}

function* slicesOf<T>(items: readonly T[], weightOf: (item: T) => number): Generator<T[]> {
  let [start, weight] = [0, 0];
  for (const [at, item] of items.entries()) {
    weight += weightOf(item);
    if (weight < SLICE_WEIGHT && at < items.length - 1) continue;
    yield items.slice(start, at + 1);
    [start, weight] = [at + 1, 0];
  }
}

async function loadUsers(admin: KafkaAdmin): Promise<Loaded<readonly string[]>> {
  const users = await admin.describeScramUsers();
  const values = new Map(
    users.map(({ user, credentials }) => [user, credentials.map(({ mechanism }) => mechanism)]),
  );
  return { values, error: null };
}

async function loadTransactions(admin: KafkaAdmin): Promise<Loaded<string>> {
  const { transactions, errors } = await admin.listTransactions();
  const [error = null] = errors.values();
  return { values: new Map(transactions.map((each) => [each.transactionalId, each.state])), error };
}

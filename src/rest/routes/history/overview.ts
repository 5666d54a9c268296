// The overview of a cluster: its health in one sentence, a few figures, the groups that are behind,
// and the latest changes. It's built from the caller's catalog, so polling it stays cheap.

import Type from "typebox";
import type { Static } from "typebox";
import { AclOperationTypes } from "../../../../clients/node/src/index.ts";
import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import { monotonicMs, pause, wallMs } from "../../../../protocol/src/base/timers.ts";
import type { HealthOptions, ShortTopic } from "../../../reports/health.ts";
import { checkClusterHealth, shortTopics } from "../../../reports/health.ts";
import type { Curves } from "../../../reports/series.ts";
import { stepMsOf } from "../../../reports/series.ts";
import { asSentence } from "../../../reports/text.ts";
import { verdictOf } from "../../../reports/verdict.ts";
import type { Caller } from "../../caller.ts";
import { Catalog } from "../../catalog/catalog.ts";
import { failureOf } from "../../errors.ts";
import { clusterRoute } from "../../route.ts";
import { Long, nullable, oneOf } from "../../schemas.ts";
import { askCurves, NODE_TIMEOUT_MS } from "./ask-history.ts";
import { ChangeData, changeData } from "./changes.ts";
import { LaggingGroup, laggingGroups } from "./lagging-groups.ts";
import type { Watched } from "./watcher.ts";
import { Watcher } from "./watcher.ts";

const CHANGES_SHOWN = 8;
/** Figures are rebuilt after this long per 1,000 partitions, or when something changes. */
const REUSE_MS_PER_1000 = 300;
/** Reading the settings of all topics is costly, so the rest grows with their number. */
const SETTINGS_REST_MS = { min: 30_000, perTopic: 60 };
/** With more topics, the overview doesn't wait for their settings. */
const FEW_TOPICS = 200;
/** Delay of a background load. The current response goes first, since both use one connection. */
const LOAD_LATER_MS = 500;

const Sentences = (description: string) => Type.Array(Type.String(), { description });
const Count = Type.Integer();

const Overview = Type.Object(
  {
    kind: Type.Literal("GofkaOverview"),
    as_of_ms: Long,
    status: oneOf(["ok", "warn", "bad"]),
    headline: Type.String(),
    advice: nullable(Type.String()),
    problems: Sentences("The findings of `gofka cluster health`."),
    warnings: Sentences("Risks that may have been accepted."),
    hidden: Sentences("Parts that are missing, and why."),
    may_describe_cluster: Type.Boolean(),
    has_history: Type.Boolean({ description: "False for Apache Kafka." }),
    bootstrap_servers: Type.String({
      description: "The brokers' addresses, as this server sees them.",
    }),
    nodes_count: Count,
    serving_nodes_count: Count,
    topics_count: Type.Integer({ description: "Without internal topics." }),
    partitions_count: Type.Integer({ description: "Without internal topics." }),
    internal_partitions_count: Count,
    groups_count: nullable(Count),
    stored_bytes: nullable(
      Type.Integer({ description: "Size of all replicas. Null while loading or hidden." }),
    ),
    lagging_groups: nullable(
      Type.Array(LaggingGroup, { description: "Up to five. Null while loading." }),
    ),
    changes: Type.Array(ChangeData, { description: "The latest changes, newest first." }),
  },
  { title: "GofkaOverview" },
);

type Figures = Omit<Static<typeof Overview>, "changes">;

export const getOverview = clusterRoute(
  {
    id: "getOverview",
    method: "GET",
    path: "/overview",
    tag: "History",
    summary: "Get the cluster's health, key figures, lagging groups and latest changes",
    response: Overview,
  },
  ({ caller }) => caller.state(Overviews).get(),
);

/** Builds a caller's overviews, and caches their costly parts. */
class Overviews {
  readonly #caller: Caller;
  readonly #catalog: Catalog;
  /** `versions` is the watcher's, as text. Times are monotonic. */
  #built: { versions: string; atMs: number; figures: Figures } | undefined;
  #building: { versions: string; figures: Promise<Figures> } | undefined;
  #short = { versions: "", untilMs: 0, topics: [] as readonly ShortTopic[] };
  /** Time series of the current step, by group id. */
  #curves = { step: 0, bySubject: new Map<string, Curves | undefined>() };
  #isClosed = false;

  constructor(caller: Caller) {
    this.#caller = caller;
    this.#catalog = caller.state(Catalog);
  }

  async get(): Promise<Static<typeof Overview>> {
    const watched = await this.#caller.state(Watcher).poll();
    const changes = watched.recent?.read().changes.slice(-CHANGES_SHOWN).reverse() ?? [];
    return { ...(await this.#figures(watched)), changes: changes.map(changeData) };
  }

  /** Figures that are only a little old are returned at once, and rebuilt for the next request. */
  async #figures(watched: Watched): Promise<Figures> {
    // A busy cluster always has some group that rebalances.
    const versions = JSON.stringify({ ...watched.versions, groups: 0 });
    const built = this.#built;
    if (built?.versions !== versions) return await this.#rebuild(watched, versions);
    const { partitions_count: count, lagging_groups: lagging } = built.figures;
    const reuseMs = Math.floor(count / 1_000) * REUSE_MS_PER_1000;
    const ageMs = monotonicMs() - built.atMs;
    if (ageMs >= 2 * reuseMs) return await this.#rebuild(watched, versions);
    // After a failure, the figures age until a request waits for them and gets the error.
    if (ageMs >= reuseMs || lagging === null) this.#rebuild(watched, versions).catch(() => {});
    return built.figures;
  }

  async #rebuild(watched: Watched, versions: string): Promise<Figures> {
    if (this.#building?.versions === versions) return await this.#building.figures;
    const building = { versions, figures: this.#build(watched, versions) };
    this.#building = building;
    try {
      const figures = await building.figures;
      if (this.#building === building) this.#built = { versions, atMs: monotonicMs(), figures };
      return figures;
    } finally {
      if (this.#building === building) this.#building = undefined;
    }
  }

  close(): void {
    this.#isClosed = true;
  }

  async #build({ cluster, recent }: Watched, versions: string): Promise<Figures> {
    const admin = this.#caller.admin.withTimeout(NODE_TIMEOUT_MS);
    const [operations, known] = await Promise.all([
      admin.describeClusterOperations(),
      this.#catalog.topics.all(),
    ]);
    const mayDescribeCluster = operations.includes(AclOperationTypes.DESCRIBE);
    const topics = [...known.values.values()];
    const own = topics.filter(({ isInternal }) => !isInternal);
    const partitionCount = own.reduce((sum, { partitions }) => sum + partitions.length, 0);
    const curvesOf = async (group: string) =>
      recent === null ? undefined : await this.#curvesOf(group);
    const [health, { hidden, ...groups }, sizes] = await Promise.all([
      checkClusterHealth(admin, {
        topics: async () => topics,
        shortTopics: (...args) => this.#shortTopics(versions, ...args),
        mayDescribeCluster,
      }),
      this.#groups(curvesOf),
      mayDescribeCluster ? this.#catalog.sizes.soon() : undefined,
    ]);
    const denied =
      "You need DESCRIBE on the cluster to see its disks, quorum and throughput. The figures cover only the topics and groups that you may describe.";
    return {
      ...{ kind: "GofkaOverview", as_of_ms: wallMs(), ...verdictOf(health) },
      problems: health.problems.map(asSentence),
      warnings: health.warnings.map(asSentence),
      hidden: [...(mayDescribeCluster ? [] : [denied]), ...hidden],
      may_describe_cluster: mayDescribeCluster,
      has_history: recent !== null,
      bootstrap_servers: cluster.brokers.map(bootstrapAddress).join(),
      nodes_count: health.brokers + health.down.length + health.silent.length,
      serving_nodes_count: health.brokers,
      topics_count: own.length,
      partitions_count: partitionCount,
      internal_partitions_count: health.partitions - partitionCount,
      stored_bytes:
        sizes === undefined || sizes.asOfMs === null
          ? null
          : sizes.values.values().reduce((sum, { bytes }) => sum + bytes, 0),
      ...groups,
    };
  }

  /** The health is worth showing even if the groups can't be loaded. */
  async #groups(curvesOf: (group: string) => Promise<Curves | undefined>) {
    const { topics, groups, lags } = this.#catalog;
    if (topics.isLarge && groups.known.asOfMs === null && groups.known.error === null) {
      // A large cluster's first overview doesn't wait for its groups.
      void pause(LOAD_LATER_MS)
        .then(() => groups.soon())
        .catch(() => {});
      return { groups_count: null, lagging_groups: null, hidden: [] };
    }
    const listed = await groups.soon();
    const { asOfMs, error } = await lags.soon();
    const failure = listed.error ?? error;
    return {
      groups_count: listed.asOfMs === null ? null : listed.values.size,
      lagging_groups: asOfMs === null ? null : await laggingGroups(lags, curvesOf),
      hidden: failure === null ? [] : [`Some groups or their lag are missing: ${failure.message}`],
    };
  }

  async #curvesOf(group: string): Promise<Curves | undefined> {
    const step = Math.floor(wallMs() / stepMsOf("hour"));
    if (this.#curves.step !== step) this.#curves = { step, bySubject: new Map() };
    const { bySubject } = this.#curves;
    if (!bySubject.has(group)) {
      bySubject.set(
        group,
        await askCurves(this.#caller.admin, { group, curves: "hour" }).catch(
          (error: unknown) => void failureOf(error),
        ),
      );
    }
    return bySubject.get(group);
  }

  async #shortTopics(
    versions: string,
    ...args: Parameters<HealthOptions["shortTopics"]>
  ): Promise<readonly ShortTopic[]> {
    const { length: count } = args[1];
    const short = this.#short;
    const isFew = count <= FEW_TOPICS;
    if (monotonicMs() < short.untilMs && !(isFew && versions !== short.versions))
      return short.topics;
    short.versions = versions;
    short.untilMs =
      monotonicMs() + Math.max(SETTINGS_REST_MS.min, count * SETTINGS_REST_MS.perTopic);
    const load = async () => (short.topics = await shortTopics(...args));
    if (isFew) return await load();
    // The previous result stays in place after a failure.
    pause(LOAD_LATER_MS)
      .then(() => (this.#isClosed ? undefined : load()))
      .catch(() => {});
    return short.topics;
  }
}

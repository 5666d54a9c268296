// Background tasks of the active controller. It returns leadership to preferred replicas, elects
// leaders for leaderless partitions once their topic allows it, adds missing replicas, and removes
// expired delegation tokens (`QuorumController.registerElectPreferred`, `registerElectUnclean`).

import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { MetadataDelta, MetadataImage } from "../../metadata/image.ts";
import { endOf } from "../../metadata/security-images.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { ControllerSelf } from "./messages.ts";
import { missingReplicas } from "./missing-replicas.ts";
import type { PartitionUpdate } from "./partition-change.ts";
import { NO_LEADER } from "./partition-change.ts";
import { PartitionPlanner } from "./partition-planner.ts";
import type { PlanContext } from "./plan.ts";
import type { Proposer } from "./proposer.ts";

/** Maximum elections per round. If there are more, the next round follows shortly. */
const ELECTIONS_MAX = 1000;
const NEXT_ROUND_MS = 100;

export class BackgroundTasks {
  readonly #out: Pick<Outbox<ControllerSelf>, "startTimer">;
  readonly #proposer: Proposer;
  /** Returns undefined unless this controller is active. */
  readonly #context: () => PlanContext | undefined;

  constructor(
    out: Pick<Outbox<ControllerSelf>, "startTimer">,
    proposer: Proposer,
    context: () => PlanContext | undefined,
  ) {
    this.#out = out;
    this.#proposer = proposer;
    this.#context = context;
  }

  /** Called when this controller becomes the leader. */
  begin(): void {
    const context = this.#context();
    if (context === undefined) return;
    const { autoLeaderRebalance, leaderImbalanceCheckIntervalMs } = context.config;
    if (autoLeaderRebalance) this.#balanceIn(leaderImbalanceCheckIntervalMs);
    this.electLeaders();
    this.#replicate();
  }

  #balanceIn(ms: number): void {
    this.#out.startTimer("balance", ms, "balanceDue", {});
  }

  /** Elects each preferred replica that is in sync but isn't the leader. */
  balance(): void {
    const context = this.#context();
    if (context === undefined) return;
    const records = preferredElections(context);
    const because = "leadership returned to the preferred replica (auto.leader.rebalance.enable)";
    this.#proposer.proposeInParts(records, { because });
    const isMore = records.length >= ELECTIONS_MAX;
    this.#balanceIn(isMore ? NEXT_ROUND_MS : context.config.leaderImbalanceCheckIntervalMs);
  }

  /**
   * Retries leaderless partitions. A replica may be available after all, if only for an unclean
   * election.
   */
  electLeaders(): void {
    const context = this.#context();
    if (context === undefined) return;
    const because = "the partition had no leader, and a replica became electable";
    this.#proposer.proposeInParts(missingElections(context), { because });
    const { uncleanLeaderElectionIntervalMs: intervalMs } = context.config;
    this.#out.startTimer("elections", intervalMs, "electionsDue", {});
  }

  metadataChanged({ records }: MetadataDelta): void {
    if (records.some(allowsElections)) this.electLeaders();
    if (records.some(makesRoom)) this.#replicate();
  }

  #replicate(): void {
    const context = this.#context();
    if (context === undefined) return;
    const because = "there are enough nodes for more replicas";
    this.#proposer.proposeInParts(missingReplicas(context), { because });
  }
}

function allowsElections({ kind, value }: MetadataRecord): boolean {
  return kind === "ConfigRecord" && value.name === "unclean.leader.election.enable";
}

function makesRoom({ kind }: MetadataRecord): boolean {
  return kind === "BrokerRegistrationChangeRecord" || kind === "FeatureLevelRecord";
}

export function preferredElections(context: PlanContext): readonly MetadataRecord[] {
  return elections(context, ({ leader, replicas }) =>
    leader !== NO_LEADER && leader !== replicas[0] ? { prefersFirst: true } : undefined,
  );
}

export function missingElections(context: PlanContext): readonly MetadataRecord[] {
  return elections(context, ({ leader }) => (leader === NO_LEADER ? {} : undefined));
}

function elections(
  context: PlanContext,
  updateFor: (partition: {
    readonly leader: number;
    readonly replicas: readonly number[];
  }) => PartitionUpdate | undefined,
): readonly MetadataRecord[] {
  const planner = new PartitionPlanner(context);
  const records: MetadataRecord[] = [];
  for (const topic of context.image.topics()) {
    for (const partition of topic.partitions) {
      if (records.length >= ELECTIONS_MAX) return records;
      const update = updateFor(partition);
      const record = update && planner.change(topic, partition, update);
      if (record !== undefined && record.value.leader >= 0) records.push(record);
    }
  }
  return records;
}

// Periodically removes expired delegation tokens while this controller is active.

export class ExpiredTokens {
  readonly #out: Pick<Outbox<ControllerSelf>, "startTimer">;
  readonly #proposer: Proposer;
  readonly #contextOf: (image: MetadataImage) => PlanContext;

  constructor(
    out: Pick<Outbox<ControllerSelf>, "startTimer">,
    proposer: Proposer,
    contextOf: (image: MetadataImage) => PlanContext,
  ) {
    this.#out = out;
    this.#proposer = proposer;
    this.#contextOf = contextOf;
  }

  removeExpired(): void {
    const { image } = this.#proposer;
    if (image === undefined) return;
    const { config, wallMs } = this.#contextOf(image);
    const { secretKey, expiryCheckIntervalMs } = config.tokens;
    if (secretKey === null) return;
    const expired = [...image.tokens.values()].filter((token) => endOf(token) < wallMs());
    this.#proposer.proposeInParts(
      expired.map(({ tokenId }) => ({ kind: "RemoveDelegationTokenRecord", value: { tokenId } })),
    );
    this.#out.startTimer("tokens", expiryCheckIntervalMs, "tokensDue", {});
  }
}

// Feature gating by `gofka.version` (ADR 0018). Some records may be written only when every node
// understands them, so their plans call `requireLevel` first. The active controller raises the
// level once all nodes support it.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  GOFKA_VERSION,
  levelOf,
  rangeOf,
  TRANSACTIONS_FROM_GOFKA_VERSION,
} from "../../metadata/features.ts";
import type { MetadataImage } from "../../metadata/image.ts";
import type { ArgsOf, Outbox } from "../../runtime/actor.ts";
import { raftNodeRef } from "../raft-node/messages.ts";
import type { ControllerSelf } from "./messages.ts";
import type { Refusal } from "./plan.ts";
import { refusal } from "./plan.ts";
import type { Proposer } from "./proposer.ts";

/** The level that each feature needs, and its name in error messages. */
const guarded = {
  replicas: [2, "Partitions with several replicas"],
  acls: [2, "ACLs"],
  scramUsers: [2, "SCRAM credentials"],
  quotas: [2, "Client quotas"],
  delegationTokens: [2, "Delegation tokens"],
  transactions: [TRANSACTIONS_FROM_GOFKA_VERSION, "Transactions"],
} as const;

export function levelFor(what: keyof typeof guarded): number {
  return guarded[what][0];
}

/** Returns an error if the cluster's level is too low for the feature. */
export function requireLevel(
  image: MetadataImage,
  what: keyof typeof guarded,
): Refusal | undefined {
  const [level, name] = guarded[what];
  const current = levelOf(image, GOFKA_VERSION);
  if (current >= level) return undefined;
  const old = olderThan(image, level);
  const reason =
    old.length > 0
      ? `These nodes run an older Gofka: ${old.join(", ")}. Upgrade them, or unregister those that are gone.`
      : "A voter of the metadata log is not registered as a broker yet: start it, or remove the voter.";
  return refusal(
    ErrorCode.UNSUPPORTED_VERSION,
    `${name} need ${GOFKA_VERSION} ${level}, and the cluster is at ${current}. ${reason}`,
  );
}

/** Ids of the brokers that don't support this level of gofka.version. */
function olderThan(image: MetadataImage, level: number): readonly number[] {
  return [...image.brokers().values()]
    .filter((broker) => rangeOf(broker, GOFKA_VERSION).max < level)
    .map(({ brokerId }) => brokerId)
    .sort((a, b) => a - b);
}

// The active controller raises `gofka.version` as soon as every registered broker and every voter
// supports the latest level. The level is never lowered.

export class LevelRaiser {
  readonly #out: Pick<Outbox<ControllerSelf>, "ask" | "log">;
  readonly #proposer: Proposer;
  readonly #latest: number;
  #isAsking = false;

  constructor(
    out: Pick<Outbox<ControllerSelf>, "ask" | "log">,
    proposer: Proposer,
    latest: number,
  ) {
    this.#out = out;
    this.#proposer = proposer;
    this.#latest = latest;
  }

  /**
   * Checks whether the level can be raised. Only the Raft node knows the voters, so it's asked
   * first.
   */
  metadataChanged(): void {
    if (this.#isAsking || this.#raisable === undefined) return;
    this.#isAsking = true;
    const options = { timeoutMs: Infinity, context: {}, into: "quorumDescribed" } as const;
    this.#out.ask(raftNodeRef(), "describeQuorum", {}, options);
  }

  quorumDescribed({ outcome }: ArgsOf<ControllerSelf, "quorumDescribed">): void {
    this.#isAsking = false;
    const image = this.#raisable;
    if (image === undefined || !outcome.ok) return;
    // All registered brokers support the level, so each voter only has to be registered.
    const { voters } = outcome.value;
    if (!voters.every(({ nodeId }) => image.brokers().has(nodeId))) return;
    const value = { name: GOFKA_VERSION, featureLevel: this.#latest };
    this.#out.log("info", "all nodes run this release: raising gofka.version", {
      from: levelOf(image, GOFKA_VERSION),
      to: this.#latest,
    });
    this.#proposer.propose([{ kind: "FeatureLevelRecord", value }]);
  }

  /** The proposed image, if this controller is active and all brokers support a higher level. */
  get #raisable(): MetadataImage | undefined {
    const { image } = this.#proposer;
    if (image === undefined || levelOf(image, GOFKA_VERSION) >= this.#latest) return undefined;
    return olderThan(image, this.#latest).length === 0 ? image : undefined;
  }
}

// Feature gating by `gofka.version` (ADR 0018). Some records may be written only when every node
// understands them, so their plans call `requireLevel` first. The active controller raises the
// level once all nodes support it.

import {
  GOFKA_VERSION,
  levelOf,
  rangeOf,
  TRANSACTIONS_FROM_GOFKA_VERSION,
} from "../../metadata/features.ts";
import type { MetadataImage } from "../../metadata/image.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Refusal } from "./plan.ts";
import { refusal } from "./plan.ts";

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
export function olderThan(image: MetadataImage, level: number): readonly number[] {
  return [...image.brokers().values()]
    .filter((broker) => rangeOf(broker, GOFKA_VERSION).max < level)
    .map(({ brokerId }) => brokerId)
    .sort((a, b) => a - b);
}

// Features of a cluster, and the levels that this software knows of each (KIP-584).

import { GOFKA_VERSION } from "../../protocol/src/kafka/records/metadata/12-feature-level-record.ts";
import type { BrokerRegistration, MetadataImage } from "./image.ts";

export { GOFKA_VERSION };

export type FeatureRange = {
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
};

/** 4.3-IV0. */
export const latestMetadataVersion = 30;

/** KIP-890: at 2 the epoch of a producer is bumped at the end of each of its transactions. */
export const TRANSACTION_VERSION = "transaction.version";
export const latestTransactionVersion = 2;

export const latestGofkaVersion = 2;
/** Of nodes that do not tell, and of clusters where nothing is written of it: Gofka 0.1.0. */
const firstGofkaVersion = 1;

/** Tests have nodes that know less. */
export function latestGofkaVersionOf({ gofkaVersionMax }: { gofkaVersionMax: number }): number {
  return Math.min(latestGofkaVersion, gofkaVersionMax);
}

/** Groups may speak the consumer protocol at 1 (KIP-848). What the metadata is written in does not differ. */
export const supportedFeatures: readonly FeatureRange[] = [
  { name: GOFKA_VERSION, minVersion: firstGofkaVersion, maxVersion: latestGofkaVersion },
  { name: "group.version", minVersion: 0, maxVersion: 1 },
  { name: "metadata.version", minVersion: 7, maxVersion: latestMetadataVersion },
  { name: TRANSACTION_VERSION, minVersion: 0, maxVersion: latestTransactionVersion },
];

/**
 * Told at registration only: this release writes the broker's epoch into the marks of its data directories. A mark
 * without one is then of an older copy.
 */
export const epochMarks: FeatureRange = { name: "gofka.epoch.marks", minVersion: 1, maxVersion: 1 };

export function writesEpochs({ features }: Pick<BrokerRegistration, "features">): boolean {
  return features.some(({ name }) => name === epochMarks.name);
}

export function isSupported(feature: string, level: number): boolean {
  return supportedFeatures.some(
    ({ name, minVersion, maxVersion }) =>
      name === feature && level >= minVersion && level <= maxVersion,
  );
}

/** Finalized levels; a feature at level 0 is not there. */
export function finalizedLevels(image: MetadataImage): ReadonlyMap<string, number> {
  return new Map([[GOFKA_VERSION, firstGofkaVersion], ...image.features()]);
}

/** Nodes of before take transactional batches for others, and know no coordinator. */
export const TRANSACTIONS_FROM_GOFKA_VERSION = 2;

export function hasTransactions(image: MetadataImage): boolean {
  return levelOf(image, GOFKA_VERSION) >= TRANSACTIONS_FROM_GOFKA_VERSION;
}

export function levelOf(image: MetadataImage, feature: string): number {
  return finalizedLevels(image).get(feature) ?? 0;
}

/** The levels that a broker told of when it registered; none where it does not know the feature. */
export function rangeOf(
  { features }: Pick<BrokerRegistration, "features">,
  feature: string,
): { readonly min: number; readonly max: number } {
  const told = features.find(({ name }) => name === feature);
  if (told !== undefined) return { min: told.minSupportedVersion, max: told.maxSupportedVersion };
  const only = feature === GOFKA_VERSION ? firstGofkaVersion : 0;
  return { min: only, max: only };
}

/** Levels of metadata.version that brought something new into the metadata (`didMetadataChange`). */
const changedAt: readonly number[] = [8, 11, 13, 14, 15, 17, 23, 30];

/** Whether metadata of the level `from` may hold what `to`, which is lower, does not know. */
export function losesMetadata(from: number, to: number): boolean {
  return changedAt.some((level) => level > to && level <= from);
}

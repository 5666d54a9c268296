// Cluster features, and the levels of each that this release supports (KIP-584).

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

/** At level 2, a producer's epoch is bumped at the end of each transaction (KIP-890). */
export const TRANSACTION_VERSION = "transaction.version";
export const latestTransactionVersion = 2;

export const latestGofkaVersion = 2;
/** The level of Gofka 0.1.0. Assumed for nodes and clusters that don't record one. */
const firstGofkaVersion = 1;

/** Tests lower `gofkaVersionMax` to simulate older nodes. */
export function latestGofkaVersionOf({ gofkaVersionMax }: { gofkaVersionMax: number }): number {
  return Math.min(latestGofkaVersion, gofkaVersionMax);
}

/**
 * group.version 1 enables the consumer protocol (KIP-848). The metadata format is the same at every
 * level.
 */
export const supportedFeatures: readonly FeatureRange[] = [
  { name: GOFKA_VERSION, minVersion: firstGofkaVersion, maxVersion: latestGofkaVersion },
  { name: "group.version", minVersion: 0, maxVersion: 1 },
  { name: "metadata.version", minVersion: 7, maxVersion: latestMetadataVersion },
  { name: TRANSACTION_VERSION, minVersion: 0, maxVersion: latestTransactionVersion },
];

/**
 * Sent only at registration. It says that this release writes the broker epoch into its data
 * directories' marks, so a mark without an epoch indicates an older copy.
 */
export const epochMarks: FeatureRange = { name: "gofka.epoch.marks", minVersion: 1, maxVersion: 1 };

export function writesEpochs({ features }: Pick<BrokerRegistration, "features">): boolean {
  return features.some(({ name }) => name === epochMarks.name);
}

/** Sent only at registration. It says that this release accepts internal connections (ADR 0032). */
export const internalConnections: FeatureRange = {
  name: "gofka.internal.connections",
  minVersion: 1,
  maxVersion: 1,
};

export function hasInternalConnections({
  features,
}: Pick<BrokerRegistration, "features">): boolean {
  return features.some(({ name }) => name === internalConnections.name);
}

export function isSupported(feature: string, level: number): boolean {
  return supportedFeatures.some(
    ({ name, minVersion, maxVersion }) =>
      name === feature && level >= minVersion && level <= maxVersion,
  );
}

/** Finalized feature levels. Features at level 0 are omitted. */
export function finalizedLevels(image: MetadataImage): ReadonlyMap<string, number> {
  return new Map([[GOFKA_VERSION, firstGofkaVersion], ...image.features()]);
}

/**
 * Older nodes treat transactional batches as ordinary ones, and have no transaction coordinator.
 */
export const TRANSACTIONS_FROM_GOFKA_VERSION = 2;

export function hasTransactions(image: MetadataImage): boolean {
  return levelOf(image, GOFKA_VERSION) >= TRANSACTIONS_FROM_GOFKA_VERSION;
}

export function levelOf(image: MetadataImage, feature: string): number {
  return finalizedLevels(image).get(feature) ?? 0;
}

/** The range of levels that a broker registered. 0 to 0 if it doesn't know the feature. */
export function rangeOf(
  { features }: Pick<BrokerRegistration, "features">,
  feature: string,
): { readonly min: number; readonly max: number } {
  const registered = features.find(({ name }) => name === feature);
  if (registered !== undefined)
    return { min: registered.minSupportedVersion, max: registered.maxSupportedVersion };
  const only = feature === GOFKA_VERSION ? firstGofkaVersion : 0;
  return { min: only, max: only };
}

/** Levels of metadata.version that changed the metadata format (`didMetadataChange`). */
const changedAt: readonly number[] = [8, 11, 13, 14, 15, 17, 23, 30];

/** Whether downgrading from level `from` to `to` could lose metadata. */
export function losesMetadata(from: number, to: number): boolean {
  return changedAt.some((level) => level > to && level <= from);
}

// A plan is the result of a request to the controller: the records that carry it out, and the reply
// to send once they're committed. Plans are made against an image that includes all earlier
// proposals, so they never conflict.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import { withDynamicConfigs } from "../../config/broker-config.ts";
import type { ConfigValues, MetadataImage } from "../../metadata/image.ts";
import { ResourceType } from "../../metadata/image.ts";
import type { Mutations } from "./mutation-quotas.ts";
import type { DirectoryChooser } from "./placement.ts";

export type Plan<R> = {
  readonly records: readonly MetadataRecord[];
  readonly results: R;
  /** True if the records are independent, and so may be split across batches. */
  readonly inParts?: true;
};

export type PlanContext = {
  readonly nodeId: number;
  /** Includes everything proposed so far. */
  readonly image: MetadataImage;
  /** Includes that image's dynamic configs. */
  readonly config: BrokerSettings;
  readonly directories: DirectoryChooser;
  /** Whether the directory's disk is full or hanging (directory-health.ts). */
  readonly isDirectoryBlocked: (brokerId: number, directoryId: string) => boolean;
  /** Returns a new random UUID. */
  readonly newId: () => string;
  readonly wallMs: () => number;
  /** Returns a random integer in [0, 2^32). */
  readonly random: () => number;
  /** The requester's mutation quota, if one applies. */
  readonly mutations?: Mutations | undefined;
};

/** An error code and its message. */
export type Refusal = { readonly errorCode: ErrorCode; readonly errorMessage: string | null };

export function refusal(errorCode: ErrorCode, errorMessage: string | null): Refusal {
  return { errorCode, errorMessage };
}

export const accepted: Refusal = { errorCode: ErrorCode.NONE, errorMessage: null };

export function isRefusal(value: object): value is Refusal {
  return "errorCode" in value;
}

/**
 * Maximum records per request, which is one atomic batch
 * (`QuorumController.MAX_RECORDS_PER_USER_OP`).
 */
export const recordsPerRequestMax = 10_000;

export const tooManyPartitions = refusal(
  ErrorCode.POLICY_VIOLATION,
  "Excessively large number of partitions per request.",
);

/** Wraps a plan's results in the `{ results }` form that replies use. */
export function listed<R>(plan: Plan<R>): Plan<{ readonly results: R }> {
  return { ...plan, results: { results: plan.results } };
}

/** Returns the values that occur more than once. */
export function duplicates<T>(values: readonly T[]): ReadonlySet<T> {
  const seen = new Set<T>();
  return new Set(values.filter((value) => seen.size === seen.add(value).size));
}

// The broker's settings with an image's dynamic configs applied. Recomputed only when those change.

export class EffectiveConfig {
  readonly #nodeName: string;
  readonly #started: BrokerSettings;
  #own: ConfigValues | undefined;
  #all: ConfigValues | undefined;
  #settings: BrokerSettings;

  constructor(nodeId: number, started: BrokerSettings) {
    this.#nodeName = String(nodeId);
    this.#started = started;
    this.#settings = started;
  }

  under(image: MetadataImage): BrokerSettings {
    const own = image.configsOf(ResourceType.BROKER, this.#nodeName);
    const all = image.configsOf(ResourceType.BROKER, "");
    // The image replaces the object on every change, so comparing references is enough.
    if (own !== this.#own || all !== this.#all) {
      this.#own = own;
      this.#all = all;
      this.#settings = withDynamicConfigs(this.#started, own, all);
    }
    return this.#settings;
  }
}

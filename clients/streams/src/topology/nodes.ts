// What a topology consists of: sources that read topics, processors, and sinks that write to topics.

import type { Processor } from "../processor.ts";
import type { RecordPlace, StreamRecord } from "../record.ts";
import type { Serde } from "../serdes.ts";
import type { StoreDefinition } from "../state/store-definition.ts";

/** `partitionTimeMs`: the latest timestamp of the partition so far; -1 before the first. */
export type TimestampOf = (record: StreamRecord & RecordPlace, partitionTimeMs: number) => number;

export type SourceNode = {
  readonly kind: "source";
  readonly name: string;
  readonly topics: readonly string[];
  /** Reads all topics whose names match. `topics` is empty then. */
  readonly pattern?: RegExp | undefined;
  readonly key: Serde<unknown>;
  readonly value: Serde<unknown>;
  /** Left out: the record's own. A negative one means that the record is skipped. */
  readonly timestampOf?: TimestampOf | undefined;
  /** Where to begin without a committed offset; left out: what the application says. */
  readonly offsetReset?: "earliest" | "latest" | undefined;
};

export type ProcessorNode = {
  readonly kind: "processor";
  readonly name: string;
  readonly parents: readonly string[];
  readonly create: () => Processor;
  /** Names of the stores that it uses. */
  readonly stores: readonly string[];
  /** For so long a record may be with a function that takes its time. */
  readonly callTimeoutMs?: number | undefined;
};

/**
 * To which partitions a record goes. `undefined`: by its key. Several: it is sent to each. None: it is discarded.
 */
export type PartitionOf = (
  record: StreamRecord,
  topic: string,
  partitionCount: number,
) => number | readonly number[] | undefined;

export type SinkNode = {
  readonly kind: "sink";
  readonly name: string;
  readonly parents: readonly string[];
  /** Topics that are chosen for each record have to be there. */
  readonly topic: string | ((record: StreamRecord) => string);
  readonly key: Serde<unknown>;
  readonly value: Serde<unknown>;
  readonly partitionOf?: PartitionOf | undefined;
};

export type TopologyNode = SourceNode | ProcessorNode | SinkNode;

/** A topic that the application makes for itself, so that equal keys meet in one partition. */
export type RepartitionTopic = {
  /** Without the application's id in front. */
  readonly name: string;
  /** Left out: as many as the topics have that the records come from. */
  readonly partitionCount?: number | undefined;
};

/** A store that every instance has whole, read from all partitions of its topic. */
export type GlobalStore = {
  readonly source: string;
  readonly processor: string;
  readonly store: StoreDefinition;
};

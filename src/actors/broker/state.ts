// What the parts of a broker actor share.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import type { TopicSettings } from "../../config/topic-config.ts";
import type { MetadataDelta, MetadataImage, MetadataSnapshot } from "../../metadata/image.ts";
import type { ActorRef, Cast, Outbox, ReplyTo, Environment } from "../../runtime/actor.ts";
import type { SerialQueue } from "../../runtime/serial-queue.ts";
import type { PartitionGauge, PartitionProtocol, Role } from "../partition/messages.ts";
import type { Cleaner } from "./cleaner.ts";
import type { CheckpointBook } from "./checkpoint-book.ts";
import type { CheckpointKeeper } from "./checkpoint-keeper.ts";
import type { BrokerActorSettings, BrokerProtocol } from "./messages.ts";
import type { SettingsOfTopics } from "./settings-of-topics.ts";

type LogDirectoriesReply = BrokerProtocol["describeLogDirectories"]["reply"];

/** What a broker tells itself. */
export type BrokerEvents = {
  joinDue: Cast<Record<string, never>>;
  checkpointsDue: Cast<Record<string, never>>;
  cleaningDue: Cast<Record<string, never>>;
  disksDue: Cast<Record<string, never>>;
  directoryRetired: Cast<{ outcome: Outcome<null>; context: ReplyTo<Outcome<null>> }>;
  spaceTold: Cast<{
    outcome: Outcome<LogDirectoriesReply>;
    context: ReplyTo<LogDirectoriesReply>;
  }>;
};
export type Self = BrokerProtocol & BrokerEvents;
export type BrokerOutbox = Outbox<Self>;

/** One of the node's data directories (log dirs), as a worker knows it. */
export type LogDirectory = {
  readonly path: string;
  /** "": it could not be read at the start. */
  readonly directoryId: string;
  readonly cleanStart: boolean;
  /** Why nothing in it is written any more; undefined: it is in order. */
  failure: string | undefined;
  /** It is being found out whether it has failed. */
  isProbed: boolean;
  /** The log-directory actor knows that writes may be missing in it. */
  isDoubted: boolean;
  /** Names of partition directories that are there. */
  readonly names: Set<string>;
  /** What its checkpoint files said at start. */
  readonly book: CheckpointBook;
  /** On worker 0 only. */
  readonly keeper: CheckpointKeeper | undefined;
};

/** A partition that lives on this worker. */
export type OwnPartition = {
  /** `<topic id>-<index>`: the actor's key. */
  readonly key: string;
  readonly topicId: string;
  readonly index: number;
  /** `<topic>-<index>`. */
  readonly directory: string;
  readonly ref: ActorRef<PartitionProtocol>;
  readonly gauge: PartitionGauge;
  /** The id of the data directory that the metadata names. */
  assignedTo: string;
  /** Where it lies; undefined: nowhere that can be read, and it is offline. */
  home: LogDirectory | undefined;
  config: TopicSettings;
  role: Role;
  /** Its log serves. */
  isOpen: boolean;
  /** It is being removed: its checkpoint must not be reported any more. */
  leaving: boolean;
};

export type ImageUpdate =
  | { readonly image: MetadataSnapshot; readonly delta?: never }
  | { readonly delta: MetadataDelta; readonly image?: never };

export type BrokerState = {
  readonly settings: BrokerActorSettings;
  readonly out: BrokerOutbox;
  readonly environment: Environment;
  /** When this worker started (monotonic time). */
  readonly startedMs: number;
  /** With the dynamic configs of the image. */
  config: BrokerSettings;
  topicSettings: SettingsOfTopics | undefined;
  /** Undefined until the controller has sent one. */
  image: MetadataImage | undefined;
  /** What the replicator has been told of them; "": nothing yet. */
  brokersTold: string;
  /** Fenced brokers that the transaction link knows of. */
  fencedTold: readonly number[];
  readonly partitions: Map<string, OwnPartition>;
  /** Keys of the partitions whose groups are coordinated here. */
  readonly coordinators: Set<string>;
  /** The same for transactional ids, with the epoch that each of them leads in. */
  readonly transactionCoordinators: Map<string, number>;
  /** What the transaction link has been told of them; "": nothing yet. */
  coordinatorPlacesTold: string;
  /** Of in-sync sets of partitions that are led here. */
  readonly isrChanges: { isrShrinks: number; isrExpands: number; isrRefusals: number };
  /** Histograms (base/histogram.ts) of changes of the image: microseconds, and records. */
  readonly followed: { readonly times: Float64Array; readonly sizes: Float64Array };
  /** Image changes are followed one after another. */
  readonly queue: SerialQueue;
  readonly directories: readonly LogDirectory[];
  draining: boolean;
  /** Undefined until it begins. */
  cleaner: Cleaner | undefined;
};

// The state that every part of a broker actor reads: the metadata image, the config that follows
// from it, and whether the node is shutting down.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import { withDynamicConfigs } from "../../config/broker-config.ts";
import type { MetadataDelta, MetadataSnapshot } from "../../metadata/image.ts";
import { MetadataImage, ResourceType } from "../../metadata/image.ts";
import type { Cast, Environment, Outbox, ReplyTo } from "../../runtime/actor.ts";
import { SerialQueue } from "../../runtime/serial-queue.ts";
import type { KnownBroker } from "../replication/messages.ts";
import type { BrokerActorSettings, BrokerProtocol } from "./messages.ts";

type Signal = Cast<Record<string, never>>;
type DescribeReply = BrokerProtocol["describeLogDirectories"]["reply"];

/** Messages that a broker sends to itself: timers, and the results of its routines. */
type BrokerEvents = {
  joinDue: Signal;
  checkpointsDue: Signal;
  cleaningDue: Signal;
  disksDue: Signal;
  directoryRetired: Cast<{ outcome: Outcome<null>; context: ReplyTo<Outcome<null>> }>;
  directoriesDescribed: Cast<{ outcome: Outcome<DescribeReply>; context: ReplyTo<DescribeReply> }>;
};
export type Self = BrokerProtocol & BrokerEvents;
export type BrokerOutbox = Outbox<Self>;
export type ArgsOf<K extends keyof Self> = Self[K]["args"];
export type ReplyOf<K extends keyof BrokerProtocol> = ReplyTo<BrokerProtocol[K]["reply"]>;

export type ImageUpdate =
  | { readonly image: MetadataSnapshot; readonly delta?: never }
  | { readonly delta: MetadataDelta; readonly image?: never };

export class BrokerContext {
  readonly settings: BrokerActorSettings;
  readonly out: BrokerOutbox;
  readonly environment: Environment;
  /** Monotonic time at which this worker started. */
  readonly startedMs: number;
  /** Runs the startup, and then the metadata updates, one at a time. */
  readonly updateQueue: SerialQueue;
  #config: BrokerSettings;
  #image: MetadataImage | undefined;
  #isDraining = false;

  constructor(settings: BrokerActorSettings, out: BrokerOutbox, environment: Environment) {
    this.settings = settings;
    this.out = out;
    this.environment = environment;
    this.startedMs = environment.monotonicMs();
    this.updateQueue = new SerialQueue(out);
    this.#config = settings.config;
  }

  /** Undefined until the controller has sent one. */
  get image(): MetadataImage | undefined {
    return this.#image;
  }

  /** Includes the dynamic configs as of the last `refreshConfig`. */
  get config(): BrokerSettings {
    return this.#config;
  }

  get isDraining(): boolean {
    return this.#isDraining;
  }

  updateImage(update: ImageUpdate): MetadataImage {
    if (update.image !== undefined) this.#image = MetadataImage.from(update.image);
    else (this.#image ??= new MetadataImage()).advance(update.delta);
    return this.#image;
  }

  refreshConfig(image: MetadataImage): void {
    this.#config = withDynamicConfigs(
      this.#config,
      image.configsOf(ResourceType.BROKER, String(this.settings.nodeId)),
      image.configsOf(ResourceType.BROKER, ""),
    );
  }

  startDraining(): void {
    this.#isDraining = true;
  }
}

/** Returns the registered brokers, each with its address on the inter-broker listener. */
export function knownBrokers(image: MetadataImage, config: BrokerSettings): readonly KnownBroker[] {
  const listener = config.replication.interBrokerListener;
  return [...image.brokers().values()].flatMap((broker) => {
    const { brokerId: nodeId, incarnationId, brokerEpoch, endPoints } = broker;
    const endPoint = endPoints.find(({ name }) => name === listener) ?? endPoints[0];
    if (endPoint === undefined) return [];
    return { nodeId, host: endPoint.host, port: endPoint.port, incarnationId, brokerEpoch };
  });
}

// State that all requests of one front door share: the metadata image, the settings, and everything
// else that outlives a request. The actor updates it, so handlers can see it change at any `yield`.

import type { BrokerSettings } from "../../config/broker-config.ts";
import { withDynamicConfigs } from "../../config/broker-config.ts";
import type { MetadataDelta, MetadataSnapshot, TopicState } from "../../metadata/image.ts";
import { MetadataImage, ResourceType } from "../../metadata/image.ts";
import type { ActorRef, Environment, Outbox, Protocol } from "../../runtime/actor.ts";
import type { Authorizer } from "../../security/authorizer.ts";
import { groupCoordinatorRef } from "../group-coordinator/messages.ts";
import { partitionRef } from "../partition/messages.ts";
import { transactionCoordinatorRef } from "../transaction/messages.ts";
import { ActiveAcls } from "./active-acls.ts";
import { AuditLog } from "./audit/audit-log.ts";
import { AutoCreation } from "./auto-creation.ts";
import type { MemoryBounds } from "./connection/memory.ts";
import { ResponseMemory, memoryBounds } from "./connection/memory.ts";
import { Counters } from "./counters/counters.ts";
import { FetchManager } from "./fetch/manager.ts";
import { LeadershipCheck } from "./leadership-check.ts";
import { DelegationTokenCache } from "./login/token-cache.ts";
import { TokenKeys } from "./login/token-keys.ts";
import type { FrontDoorProtocol, FrontDoorSettings } from "./messages.ts";
import { ProducerIds } from "./producer-ids.ts";
import { Quotas } from "./quotas/quotas.ts";
import { Tracer } from "./tracing.ts";

/** One entry of the ApiVersions response. */
export type SupportedApi = {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
};

/** The part of the outbox that handlers and their helpers use. */
export type FrontDoorOutbox = Pick<
  Outbox<FrontDoorProtocol>,
  "self" | "workerIndex" | "workerCount" | "tell" | "reply" | "run" | "log" | "span"
>;

export class FrontDoorServices {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly out: FrontDoorOutbox;
  readonly environment: Environment;
  readonly supportedApis: readonly SupportedApi[];
  readonly refs = new PartitionRefs(partitionRef);
  readonly coordinatorRefs = new PartitionRefs(groupCoordinatorRef);
  readonly transactionCoordinatorRefs = new PartitionRefs(transactionCoordinatorRef);
  readonly fetches: FetchManager;
  readonly leadership: LeadershipCheck;
  readonly producerIds = new ProducerIds();
  readonly autoCreation: AutoCreation;
  readonly counters = new Counters();
  readonly quotas: Quotas;
  readonly memory: ResponseMemory;
  readonly memoryBounds: MemoryBounds;
  /** Undefined if audit logging is off. */
  readonly audit: AuditLog | undefined;
  /** Undefined if tracing is off. */
  readonly tracer: Tracer | undefined;
  readonly tokens: DelegationTokenCache;
  readonly tokenKeys: TokenKeys;
  #isDraining = false;
  /** Overrides the authorizer from the settings. */
  readonly #givenAuthorizer: Authorizer | undefined;
  readonly #acls: ActiveAcls;
  #hasImage = false;
  readonly #startConfig: BrokerSettings;
  #config: BrokerSettings;
  #image = new MetadataImage();

  constructor(
    settings: FrontDoorSettings,
    out: FrontDoorOutbox,
    environment: Environment,
    supportedApis: readonly SupportedApi[],
    authorizer: Authorizer | undefined,
  ) {
    this.nodeId = settings.nodeId;
    this.clusterId = settings.clusterId;
    this.#startConfig = settings.config;
    this.#config = settings.config;
    this.out = out;
    this.environment = environment;
    this.supportedApis = supportedApis;
    this.#givenAuthorizer = authorizer;
    this.#acls = new ActiveAcls(settings.config.authorizer);
    const { config, processBytesMax = Infinity } = settings;
    this.memoryBounds = memoryBounds(config, processBytesMax, settings.doorCount);
    this.memory = new ResponseMemory(this.memoryBounds.answerBytesMax);
    this.fetches = new FetchManager(out, environment, settings, this.memory);
    this.autoCreation = new AutoCreation(this);
    const { auditDirectory, tracing } = config;
    if (tracing !== null) this.tracer = new Tracer(tracing, settings.nodeId, out, environment);
    if (auditDirectory !== null) this.audit = new AuditLog(auditDirectory, out, environment);
    this.quotas = new Quotas(out, settings.doorCount, () => environment.monotonicMs());
    this.quotas.configure(settings.config);
    this.tokenKeys = new TokenKeys((replyTo, wanted) => out.reply(replyTo, wanted));
    this.tokens = new DelegationTokenCache(this, config.tokens.secretKey);
    this.leadership = new LeadershipCheck(this);
  }

  get isDraining(): boolean {
    return this.#isDraining;
  }

  get image(): MetadataImage {
    return this.#image;
  }

  get config(): BrokerSettings {
    return this.#config;
  }

  get authorizer(): Authorizer {
    return this.#givenAuthorizer ?? this.#acls.authorizer;
  }

  /** Starts shutdown: requests stop waiting and respond as soon as possible. */
  drain(): void {
    this.#isDraining = true;
    this.fetches.purgatory.drain();
    this.audit?.drain();
  }

  replaceImage(snapshot: MetadataSnapshot): void {
    this.#image = MetadataImage.from(snapshot);
    this.#acls.replace(this.#image);
    this.#warnIfLockedOut();
    this.#configure();
    this.quotas.follow(this.#image);
  }

  advanceImage(delta: MetadataDelta): void {
    this.#acls.advance(this.#image, delta);
    this.#image.advance(delta);
    this.quotas.follow(this.#image);
    const configChanged = delta.records.some(
      ({ kind, value }) => kind === "ConfigRecord" && value.resourceType === ResourceType.BROKER,
    );
    if (configChanged) this.#configure();
  }

  /** Warns at most once, when the node starts. */
  #warnIfLockedOut(): void {
    if (this.#hasImage || this.out.workerIndex !== 0) return;
    this.#hasImage = true;
    const knowsUsers = this.#startConfig.listeners.some(({ security }) => security !== undefined);
    if (!this.#acls.locksOutAll(this.#image, knowsUsers)) return;
    const event =
      "all clients will be refused: there are no ACLs and no super user can connect; add the user that will create ACLs to super.users";
    this.out.log("warn", event, { users: knowsUsers ? "as they log in" : "User:ANONYMOUS" });
  }

  #configure(): void {
    const own = this.#image.configsOf(ResourceType.BROKER, String(this.nodeId));
    const defaults = this.#image.configsOf(ResourceType.BROKER, "");
    this.#config = withDynamicConfigs(this.#startConfig, own, defaults);
    this.quotas.configure(this.#config);
  }
}

/**
 * Caches the actor refs of a topic's partitions or coordinators, so requests don't allocate them.
 */
class PartitionRefs<P extends Protocol> {
  readonly #make: (topicId: string, index: number) => ActorRef<P>;
  /** Weak, so a topic's refs are freed when it leaves the image. */
  readonly #byTopic = new WeakMap<TopicState, ActorRef<P>[]>();

  constructor(make: (topicId: string, index: number) => ActorRef<P>) {
    this.#make = make;
  }

  of(topic: TopicState, index: number): ActorRef<P> {
    let refs = this.#byTopic.get(topic);
    if (refs === undefined) {
      refs = [];
      this.#byTopic.set(topic, refs);
    }
    return (refs[index] ??= this.#make(topic.topicId, index));
  }
}

// Topics that come into being because a client asked for their metadata (`auto.create.topics.enable`,
// AutoTopicCreationManager of Kafka). The client is told at once that the topic is not known, asks
// again as for any topic that is not there yet, and finds it.

import { describeError, ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { hasTransactions } from "../../metadata/features.ts";
import type { TopicState } from "../../metadata/image.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../metadata/topic-names.ts";
import type { ReplyOf } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import type { ControllerProtocol, Payer } from "../controller/messages.ts";
import type { ControllerCaller } from "./ask-controller.ts";
import { askController } from "./ask-controller.ts";
import { LogLimiter } from "./log-limiter.ts";
import type { RequestContext } from "./request-context.ts";
import type { FrontDoorOutbox } from "./services.ts";

/** Names that are being created; more are left for the client's next attempt. */
const IN_FLIGHT_MAX = 1000;
const CREATION_TIMEOUT_MS = 30_000;

type NewTopicResult = ReplyOf<ControllerProtocol, "createTopics">["results"][number];
type Services = ControllerCaller & { readonly out: FrontDoorOutbox };

export class AutoCreation {
  readonly #services: Services;
  readonly #inFlight = new Set<string>();
  readonly #limiter = new LogLimiter();

  constructor(services: Services) {
    this.#services = services;
  }

  get inFlight(): number {
    return this.#inFlight.size;
  }

  /** Has the topics created with the broker's defaults, unless that is under way. */
  start(names: readonly string[], payer?: Payer): void {
    const fresh: string[] = [];
    for (const name of names) {
      if (this.#inFlight.size >= IN_FLIGHT_MAX) break;
      if (this.#inFlight.has(name)) continue;
      this.#inFlight.add(name);
      fresh.push(name);
    }
    if (fresh.length > 0) this.#services.out.run(this.#create(fresh, payer));
  }

  *#create(names: readonly string[], payer: Payer | undefined): Routine<void> {
    const topics = names.map((name) => ({
      name,
      partitionCount: -1,
      replicationFactor: -1,
      assignments: [],
      configs: [],
    }));
    const request = { topics, validateOnly: false, ...(payer === undefined ? {} : { payer }) };
    const answer = yield* askController(
      this.#services,
      "createTopics",
      request,
      CREATION_TIMEOUT_MS,
    );
    for (const name of names) this.#inFlight.delete(name);
    if (!answer.ok) {
      const { fault, detail } = answer;
      this.#services.out.log("warn", "cannot auto-create topics", { names, fault, detail });
      return;
    }
    for (const result of answer.value.results) this.#logFailure(result);
  }

  /** The client only ever hears that the topic is not known. */
  #logFailure({ name, errorCode, errorMessage }: NewTopicResult): void {
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return;
    const event = "cannot auto-create a topic";
    // It asks again and again.
    const linesSuppressed = this.#limiter.allow(event, this.#services.environment.monotonicMs());
    if (linesSuppressed === undefined) return;
    const reason = errorMessage ?? describeError(errorCode).name;
    const others = linesSuppressed === 0 ? {} : { linesSuppressed };
    this.#services.out.log("warn", event, { name, reason, ...others });
  }
}

// A coordinators' topic comes into being when the first client looks for a coordinator (`AutoTopicCreationManager`).
// Whoever asks waits for it; several who ask at once get the same one.

/** Clients ask again when they are told that there is no coordinator yet. */
const INTERNAL_TOPIC_TIMEOUT_MS = 5_000;

type NewTopic = {
  readonly name: string;
  readonly partitionCount: number;
  readonly configs: Readonly<Record<string, string | number>>;
};

/** Undefined: it is not there yet. */
function* internalTopic(
  context: RequestContext,
  { name, partitionCount, configs }: NewTopic,
): Routine<TopicState | undefined> {
  const known = context.image.topicByName(name);
  if (known !== undefined) return known;
  const topic = {
    name,
    partitionCount,
    // The controller knows how many this topic is to have, and how many nodes there are.
    replicationFactor: -1,
    assignments: [],
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value: String(value) })),
  };
  const args = { topics: [topic], validateOnly: false };
  const answer = yield* askController(
    context.services,
    "createTopics",
    args,
    INTERNAL_TOPIC_TIMEOUT_MS,
  );
  if (!answer.ok) {
    const { fault, detail } = answer;
    context.services.out.log("warn", "cannot create an internal topic", { name, fault, detail });
  }
  return context.image.topicByName(name);
}

// The topic in which groups keep their offsets and their state, made when it is first needed.

/** Undefined: it is not there yet. */
export function* offsetsTopic(context: RequestContext): Routine<TopicState | undefined> {
  const { offsetsTopicPartitionCount, offsetsTopicSegmentBytes } = context.config.group;
  return yield* internalTopic(context, {
    name: OFFSETS_TOPIC,
    partitionCount: offsetsTopicPartitionCount,
    configs: {
      "cleanup.policy": "compact",
      "segment.bytes": offsetsTopicSegmentBytes,
      "compression.type": "producer",
    },
  });
}

// The topic in which transaction coordinators keep their transactional ids, made when it is first needed.

/** Undefined: it is not there yet, or there are still nodes that know nothing of transactions. */
export function* transactionsTopic(context: RequestContext): Routine<TopicState | undefined> {
  if (!hasTransactions(context.image)) return undefined;
  const { topicPartitionCount, topicSegmentBytes, topicMinInSync } = context.config.transaction;
  return yield* internalTopic(context, {
    name: TRANSACTIONS_TOPIC,
    partitionCount: topicPartitionCount,
    configs: {
      "cleanup.policy": "compact",
      "compression.type": "uncompressed",
      "min.insync.replicas": topicMinInSync,
      "segment.bytes": topicSegmentBytes,
      "unclean.leader.election.enable": "false",
    },
  });
}

// Creates topics on demand, like Kafka's `AutoTopicCreationManager`.
//
// User topics (`auto.create.topics.enable`) are created in the background: Metadata returns
// UNKNOWN_TOPIC_OR_PARTITION right away, and the client finds the topic when it retries. Internal
// topics are created when a client first looks for a coordinator, and that request waits for them.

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

/** Most topics being created at once. Others are left for the client's next retry. */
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

  /** Starts creating the topics with the broker's defaults. Skips those already in progress. */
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

  /** The client only sees "unknown topic", so this log line is the only record of the reason. */
  #logFailure({ name, errorCode, errorMessage }: NewTopicResult): void {
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return;
    const event = "cannot auto-create a topic";
    // Rate-limited, because the client keeps retrying.
    const linesSuppressed = this.#limiter.allow(event, this.#services.environment.monotonicMs());
    if (linesSuppressed === undefined) return;
    const reason = errorMessage ?? describeError(errorCode).name;
    const others = linesSuppressed === 0 ? {} : { linesSuppressed };
    this.#services.out.log("warn", event, { name, reason, ...others });
  }
}

// ------------------------------------------------------------ internal topics

/** Can be short, because clients retry on COORDINATOR_NOT_AVAILABLE. */
const INTERNAL_TOPIC_TIMEOUT_MS = 5_000;

type NewTopic = {
  readonly name: string;
  readonly partitionCount: number;
  readonly configs: Readonly<Record<string, string | number>>;
};

/** Returns undefined if the topic doesn't exist yet. */
function* internalTopic(
  context: RequestContext,
  { name, partitionCount, configs }: NewTopic,
): Routine<TopicState | undefined> {
  const known = context.image.topicByName(name);
  if (known !== undefined) return known;
  const topic = {
    name,
    partitionCount,
    // The controller picks the replication factor from its settings and the number of nodes.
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

/** The topic that stores group offsets and state. Undefined if it doesn't exist yet. */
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

/**
 * The topic that stores transaction state. Undefined if it doesn't exist yet, or if some nodes
 * don't support transactions.
 */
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

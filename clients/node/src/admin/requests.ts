// Routes admin requests to any broker, the controller, a coordinator or a partition leader. Retries
// when metadata is stale or a broker isn't ready yet.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from "../../../../protocol/src/kafka/messages/10-find-coordinator.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../../protocol/src/kafka/messages/03-metadata.ts";
import type { Draft, Infer, Message, Shape } from "../../../../protocol/src/kafka/schema.ts";
import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import type { ApiPair } from "../connection.ts";
import type { TopicPartition } from "../group/topic-partition.ts";
import { errorOf, isPassing, LACKING } from "./answers.ts";

type Body<Q extends Shape> = Draft<Message<Q>> | ((version: number) => Draft<Message<Q>>);
export type Metadata = Infer<typeof MetadataResponse>;

export type RequestOptions = {
  /** Timeout for a request, including its retries. */
  readonly timeoutMs?: number;
};

/** True if the request is safe to resend when its outcome is unknown. Default: false. */
export type Repeat = {
  readonly mayRepeat?: boolean;
  /** Deadline on the monotonic clock. Default: `timeoutMs` from now. */
  readonly untilMs?: number;
};

export const KeyType = { GROUP: 0, TRANSACTION: 1 } as const;
export type KeyType = (typeof KeyType)[keyof typeof KeyType];

export type { TopicPartition };

/** A broker's result for one item, or the error that prevented it. */
export type ResultOrError<A> = A | ClientError;

const metadataApi = { request: MetadataRequest, response: MetadataResponse };
const findApi = { request: FindCoordinatorRequest, response: FindCoordinatorResponse };
const TIMEOUT_MS = 30_000;
const TIMEOUT_MS_MAX = 0x7fff_ffff;
const TRIES_MAX = 6;
/** FindCoordinator takes one key per request before this version. */
const MANY_KEYS_FROM = 4;

/** Describes how to split a request across the brokers responsible for its items. */
export type Spread<I, A> = {
  /** Maps each item to its broker, to -1 if it has none, or to the reason why it's rejected. */
  readonly find: (items: readonly I[]) => Promise<ReadonlyMap<I, ResultOrError<number>>>;
  /** Returns the results in the order of the items. */
  readonly ask: (nodeId: number, items: readonly I[]) => Promise<readonly A[]>;
  readonly codeOf: (answer: A) => number;
  /** Infinity retries until the timeout. */
  readonly triesMax?: number;
};

export class AdminRequests {
  readonly cluster: Cluster;
  readonly timeoutMs: number;
  /** Leaders by topic and partition number, from the most recent responses. */
  private readonly leaders = new Map<string, readonly number[]>();

  constructor(cluster: Cluster, { timeoutMs = TIMEOUT_MS }: RequestOptions = {}) {
    this.cluster = cluster;
    // Requests carry the timeout as an int32.
    this.timeoutMs = Math.min(Math.ceil(timeoutMs), TIMEOUT_MS_MAX);
  }

  async any<Q extends Shape, R extends Shape>(
    api: ApiPair<Q, R>,
    body: Body<Q>,
    repeat: Repeat = {},
  ): Promise<Infer<Message<R>>> {
    return await this.withRetries(
      (timeoutMs, done) => this.cluster.callAny(api, body, done, { timeoutMs }),
      repeat,
    );
  }

  async broker<Q extends Shape, R extends Shape>(
    nodeId: number,
    api: ApiPair<Q, R>,
    body: Body<Q>,
    repeat: Repeat = {},
  ): Promise<Infer<Message<R>>> {
    return await this.withRetries((timeoutMs, done) => {
      this.cluster.callBroker(nodeId, api, body, done, { timeoutMs });
    }, repeat);
  }

  /**
   * KRaft brokers forward these requests. With ZooKeeper, the client has to find the controller.
   */
  async controller<Q extends Shape, R extends Shape>(
    api: ApiPair<Q, R>,
    body: Body<Q>,
    codesOf: (answer: Infer<Message<R>>) => readonly number[],
  ): Promise<Infer<Message<R>>> {
    const untilMs = this.nowMs + this.timeoutMs;
    let answer = await this.any(api, body, { untilMs });
    for (let tries = 1; tries < TRIES_MAX && this.nowMs < untilMs; tries++) {
      if (!codesOf(answer).includes(ErrorCode.NOT_CONTROLLER)) break;
      await this.backOff(tries);
      if (this.nowMs >= untilMs) break;
      const { controllerId } = await this.metadata([], untilMs);
      answer = await (controllerId < 0
        ? this.any(api, body, { untilMs })
        : this.broker(controllerId, api, body, { untilMs }));
    }
    return answer;
  }

  /** Null selects all topics. */
  async metadata(names: readonly string[] | null, untilMs?: number): Promise<Metadata> {
    const topics = names?.map((name) => ({ name })) ?? null;
    const body = { topics, allowAutoTopicCreation: false };
    const metadata = await this.any(metadataApi, body, {
      mayRepeat: true,
      ...(untilMs !== undefined && { untilMs }),
    });
    for (const { nodeId, host, port } of metadata.brokers) {
      this.cluster.introduce(nodeId, { host, port });
    }
    if (names === null) this.leaders.clear();
    for (const { name, partitions } of metadata.topics) {
      const leaders = partitions.map(() => -1);
      for (const { partitionIndex, leaderId } of partitions) leaders[partitionIndex] = leaderId;
      if (name !== null) this.leaders.set(name, leaders);
    }
    return metadata;
  }

  /** Calls `ask` once for each live broker, and returns its result or error. */
  async everyBroker<A>(
    ask: (nodeId: number) => Promise<A>,
  ): Promise<Map<number, ResultOrError<A>>> {
    const { brokers } = await this.metadata([]);
    const answers = brokers.map(async ({ nodeId }) => {
      return [nodeId, await ask(nodeId).catch(asClientError)] as const;
    });
    return new Map(await Promise.all(answers));
  }

  /** Queries each partition's leader, with one request per broker. */
  async leadersOf<I extends TopicPartition, A>(
    items: readonly I[],
    ask: Spread<I, A>["ask"],
    codeOf: Spread<I, A>["codeOf"],
  ): Promise<ResultOrError<A>[]> {
    let isFirst = true;
    const find = async (wanted: readonly I[]): Promise<Map<I, number>> => {
      if (!isFirst || wanted.some(({ topic }) => !this.leaders.has(topic))) {
        await this.metadata([...new Set(wanted.map(({ topic }) => topic))]);
      }
      isFirst = false;
      const found = new Map<I, number>();
      for (const item of wanted)
        found.set(item, this.leaders.get(item.topic)?.[item.partition] ?? -1);
      return found;
    };
    return await this.spread(items, { find, ask, codeOf });
  }

  /** Queries the coordinator of each group or transactional id, with one request per broker. */
  async coordinatorsOf<A>(
    keys: readonly string[],
    type: KeyType,
    ask: Spread<string, A>["ask"],
    codeOf: Spread<string, A>["codeOf"],
  ): Promise<ResultOrError<A>[]> {
    const find = async (wanted: readonly string[]) => await this.findCoordinators(wanted, type);
    // The first request makes Kafka create the coordinator's topic, which takes several seconds.
    return await this.spread(keys, { find, ask, codeOf, triesMax: Infinity });
  }

  /** Throws if every key is rejected. */
  private async findCoordinators(
    keys: readonly string[],
    type: KeyType,
  ): Promise<Map<string, ResultOrError<number>>> {
    let takesMany = true;
    const body = (some: readonly string[]) => (version: number) => {
      takesMany = version >= MANY_KEYS_FROM;
      return takesMany
        ? { keyType: type, coordinatorKeys: some }
        : { keyType: type, key: some[0] ?? "" };
    };
    const found = new Map<string, ResultOrError<number>>();
    let rest = keys;
    while (rest.length > 0) {
      const answer = await this.any(findApi, body(rest), { mayRepeat: true });
      const coordinators = takesMany ? answer.coordinators : [{ ...answer, key: rest[0]! }];
      for (const { key, errorCode, errorMessage, nodeId, host, port } of coordinators) {
        if (errorCode !== ErrorCode.NONE && !isPassing(errorCode)) {
          found.set(key, errorOf(errorCode, errorMessage || key));
          continue;
        }
        if (nodeId >= 0) this.cluster.introduce(nodeId, { host, port });
        found.set(key, errorCode === ErrorCode.NONE ? nodeId : -1);
      }
      rest = rest.slice(coordinators.length);
      if (coordinators.length === 0) break;
    }
    const errors = [...found.values()].filter((each) => each instanceof ClientError);
    if (errors.length > 0 && errors.length === found.size) throw errors[0]!;
    return found;
  }

  /** Returns a result for each item. Retries items whose broker was wrong or not ready. */
  private async spread<I, A>(items: readonly I[], how: Spread<I, A>): Promise<ResultOrError<A>[]> {
    const answers = new Map<I, ResultOrError<A>>();
    const untilMs = this.nowMs + this.timeoutMs;
    const asking = this.spreadUntil(untilMs, items, how, answers);
    await this.within(untilMs, asking);
    const about = `no answer within ${this.timeoutMs} ms`;
    return items.map((item) => answers.get(item) ?? new ClientError("unknown", "timeout", about));
  }

  private async spreadUntil<I, A>(
    untilMs: number,
    items: readonly I[],
    { find, ask, codeOf, triesMax = TRIES_MAX }: Spread<I, A>,
    answers: Map<I, ResultOrError<A>>,
  ): Promise<void> {
    let rest = items;
    for (let tries = 1; rest.length > 0; tries++) {
      const byNode = new Map<number, I[]>();
      for (const [item, nodeId] of await find(rest)) {
        if (nodeId instanceof ClientError) {
          answers.set(item, nodeId);
          continue;
        }
        const there = byNode.get(nodeId);
        if (there === undefined) byNode.set(nodeId, [item]);
        else there.push(item);
      }
      await Promise.all(
        [...byNode].map(async ([nodeId, some]) => {
          const replies = nodeId < 0 ? NO_BROKER : await ask(nodeId, some).catch(asClientError);
          some.forEach((item, at) => {
            const answer = replies instanceof ClientError ? replies : replies[at];
            answers.set(item, answer ?? LACKING);
          });
        }),
      );
      const isOver = tries >= triesMax || this.nowMs >= untilMs;
      rest = isOver ? [] : rest.filter((item) => shouldRetry(answers.get(item)!, codeOf));
      if (rest.length > 0) await this.backOff(tries);
    }
  }

  /** Waits for `work`, but no longer than the deadline. */
  private async within(untilMs: number, work: Promise<void>): Promise<void> {
    const { clock } = this.cluster.ports;
    const late = Promise.withResolvers<void>();
    const timer = clock.startTimer(Math.max(0, untilMs - this.nowMs), late.resolve);
    await Promise.race([work, late.promise]).finally(() => clock.stopTimer(timer));
  }

  private get nowMs(): number {
    return this.cluster.ports.clock.monotonicMs();
  }

  private async withRetries<T>(
    ask: (timeoutMs: number, done: (outcome: Outcome<T>) => void) => void,
    { mayRepeat = false, untilMs = this.nowMs + this.timeoutMs }: Repeat,
  ): Promise<T> {
    for (let tries = 1; ; tries++) {
      const leftMs = Math.max(1, untilMs - this.nowMs);
      const outcome = await new Promise<Outcome<T>>((resolve) => ask(leftMs, resolve));
      if (outcome.ok) return outcome.value;
      // Report the overall timeout. The connection knows only the time that was left for this
      // attempt.
      const detail = outcome.detail.replace(`within ${leftMs} ms`, `within ${this.timeoutMs} ms`);
      const error = ClientError.ofFault({ ...outcome, detail });
      const isLast = tries >= TRIES_MAX || this.nowMs >= untilMs || this.cluster.isClosed;
      // A refusal would only repeat, and a timeout has used up all the time.
      const isFinal = outcome.fault === "refused" || outcome.fault === "timeout";
      if (isLast || isFinal || (error.kind === "unknown" && !mayRepeat)) throw error;
      await this.backOff(tries);
    }
  }

  async backOff(tries: number): Promise<void> {
    await new Promise<void>((resolve) => this.cluster.backOff(tries, resolve));
  }
}

const NO_BROKER = new ClientError(
  "refused",
  "LEADER_NOT_AVAILABLE",
  "no broker is currently serving it",
);

function asClientError(error: unknown): ClientError {
  if (error instanceof ClientError) return error;
  throw error;
}

function shouldRetry<A>(answer: ResultOrError<A>, codeOf: (answer: A) => number): boolean {
  if (!(answer instanceof ClientError)) return isPassing(codeOf(answer));
  return answer.code === "stopped" || answer === NO_BROKER;
}

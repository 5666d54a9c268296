// Creates OpenTelemetry spans for requests. If a producer traces its records, its sampling decision
// applies. Other requests are sampled at `gofka.tracing.ratio`.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ProduceRequest } from "../../../protocol/src/kafka/messages/00-produce.ts";
import { batchSizeAt, codecOf, recordsOf } from "../../../protocol/src/kafka/record-batch.ts";
import type { TracingSettings } from "../../config/monitoring-config.ts";
import type { Environment, Outbox, Protocol } from "../../runtime/actor.ts";
import type { SpanContext } from "../../runtime/ports.ts";
import type { ProduceReply, ProduceTimes } from "../partition/messages.ts";
import type { PendingRequest } from "./connection/kafka-channel.ts";
import type { Handler } from "./handlers/handler.ts";
import type { RequestContext } from "./request-context.ts";

/**
 * Span attributes: OpenTelemetry's messaging conventions, which aren't stable yet, plus our own.
 * The table in docs/HISTORY.md is generated from this.
 */
export const attributes = {
  system: ["messaging.system", "always `kafka`"],
  operation: ["messaging.operation.name", "the API, such as `Produce`"],
  operationType: ["messaging.operation.type", "`send`, `receive` or `settle`, if one applies"],
  topic: ["messaging.destination.name", "the topic, if there's only one"],
  partition: ["messaging.destination.partition.id", "the partition, if there's only one"],
  group: ["messaging.consumer.group.name", "the request's group"],
  client: ["messaging.client.id", "the client id"],
  records: ["messaging.batch.message_count", "the number of records written"],
  offset: ["messaging.kafka.offset", "the first record's offset, if there's only one partition"],
  peer: ["network.peer.address", "the client's address"],
  error: ["error.type", "Kafka's name for an error in the response"],
  node: ["gofka.node.id", "the node that served the request"],
  queue: [
    "gofka.wait.queue",
    "ms queued behind other requests, at the front door and the partition",
  ],
  hop: ["gofka.wait.hop", "ms passing between worker threads and waiting for them"],
  append: ["gofka.wait.append", "ms validating and appending to the log"],
  sync: ["gofka.wait.sync", "ms waiting for the disk sync, if required"],
  replication: ["gofka.wait.replication", "ms waiting for the in-sync replicas"],
  others: ["gofka.wait.others", "ms waiting for records or for other group members"],
  throttle: ["gofka.wait.throttle", "ms that a quota throttles the client"],
} as const;

type Attribute = keyof typeof attributes;
type SpanFacts = { readonly [Name in Attribute]?: string | number | undefined };

/** Maps facts to attribute names, omitting unknown values and zero waits. */
function named(facts: SpanFacts): Record<string, string | number> {
  const known: Record<string, string | number> = {};
  for (const name of Object.keys(facts) as Attribute[]) {
    const value = facts[name];
    if (value === undefined || value === "") continue;
    const [key] = attributes[name];
    if (value === 0 && key.startsWith("gofka.wait.")) continue;
    known[key] = typeof value === "number" ? Math.round(value * 1_000) / 1_000 : value;
  }
  return known;
}

// ------------------------------------------------------------ spans

const PRODUCE = 0;
const operationTypes: Readonly<Record<number, string>> = { 0: "send", 1: "receive", 8: "settle" };
const LINKS_MAX = 16;

/** Upper bound on the number of error codes. Index 0 is code -1. */
const CODES = 1024;

/** Records the response's lowest error code. */
export function noteError(traced: Traced, { countErrors }: Handler, response: object): void {
  const counts = new Float64Array(CODES);
  countErrors(response, counts, 1);
  const at = counts.findIndex((count, place) => place !== 1 && count > 0);
  if (at >= 0) traced.errorCode = at - 1;
}

/** State of a traced request while it's served. */
export type Traced = {
  readonly parents: readonly TraceParent[];
  /** Set by the handler. */
  facts: SpanFacts;
  errorCode: number;
};

export class Tracer {
  readonly #settings: TracingSettings;
  readonly #nodeId: number;
  readonly #out: Pick<Outbox<Protocol>, "span">;
  readonly #environment: Environment;

  constructor(
    settings: TracingSettings,
    nodeId: number,
    out: Pick<Outbox<Protocol>, "span">,
    environment: Environment,
  ) {
    this.#settings = settings;
    this.#nodeId = nodeId;
    this.#out = out;
    this.#environment = environment;
  }

  /** Returns undefined if the request isn't sampled. */
  begin({ apiKey }: Handler, request: unknown): Traced | undefined {
    const isDrawn = this.#environment.uint32() < this.#settings.ratio * 2 ** 32;
    const parents = apiKey === PRODUCE ? traceParentsOf(request as ProduceRequest, isDrawn) : [];
    const isWanted = parents.length > 0 ? parents.some(({ isSampled }) => isSampled) : isDrawn;
    return isWanted ? { parents, facts: {}, errorCode: ErrorCode.NONE } : undefined;
  }

  end(
    { parents, facts, errorCode }: Traced,
    context: RequestContext,
    { name, apiKey }: Handler,
    { arrivedMs }: PendingRequest,
    request: unknown,
  ): void {
    const durationMs = context.nowMs - arrivedMs;
    const [parent, ...others] = parents.filter(({ isSampled }) => isSampled);
    const error = errorCode === ErrorCode.NONE ? undefined : nameOf(errorCode);
    const { groupId } = (request ?? {}) as { readonly groupId?: unknown };
    const { topic } = facts;
    const { queue = 0 } = facts;
    const attributes = named({
      ...{ system: "kafka", operation: name, operationType: operationTypes[apiKey] },
      ...{ client: context.clientId ?? undefined, peer: context.clientAddress, node: this.#nodeId },
      ...(typeof groupId === "string" && { group: groupId }),
      ...facts,
      queue: Number(queue) + context.queueMs,
      ...{ others: context.remoteMs, throttle: context.throttleTimeMs, error },
    });
    this.#out.span({
      traceId: parent?.traceId ?? this.#id(16),
      spanId: this.#id(8),
      parentId: parent?.spanId ?? null,
      name: topic === undefined ? name : `${name} ${topic}`,
      startMs: this.#environment.wallMs() - durationMs,
      ...{ durationMs, attributes, error: error ?? null },
      links: others.slice(0, LINKS_MAX).map(({ traceId, spanId }) => ({ traceId, spanId })),
    });
  }

  #id(bytes: number): string {
    return Buffer.from(this.#environment.bytes(bytes)).toString("hex");
  }
}

const names = new Map(Object.entries(ErrorCode).map(([name, code]) => [Number(code), name]));

function nameOf(code: number): string {
  return names.get(code) ?? String(code);
}

// ------------------------------------------------------------ producers' trace context

type TraceParent = SpanContext & { readonly isSampled: boolean };

const FORM = /^(?!ff)[0-9a-f]{2}-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(?:$|-)/;
const BYTES_MAX = 256;
const BATCHES_MAX = 16;
const INFLATED_MAX = 1024 * 1024;

export function traceParentIn(text: string): TraceParent | undefined {
  const [, traceId = "", spanId = "", flags = ""] = FORM.exec(text) ?? [];
  if (!/[1-9a-f]/.test(traceId) || !/[1-9a-f]/.test(spanId)) return undefined;
  return { traceId, spanId, isSampled: (Number.parseInt(flags, 16) & 1) === 1 };
}

/**
 * Reads the W3C `traceparent` header of each batch's first record. The batches haven't been
 * validated yet, so nothing here trusts their contents. Compressed batches are skipped unless
 * `opensCompressed` is set.
 */
function traceParentsOf(
  { topicData }: ProduceRequest,
  opensCompressed: boolean,
): readonly TraceParent[] {
  const found: TraceParent[] = [];
  let looked = 0;
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      if (looked++ >= BATCHES_MAX) return found;
      if (records === null || batchSizeAt(records, 0) <= 0) continue;
      if (codecOf(records) !== 0 && !opensCompressed) continue;
      const parent = ofFirstRecord(records);
      if (parent !== undefined) found.push(parent);
    }
  }
  return found;
}

function ofFirstRecord(batch: Uint8Array): TraceParent | undefined {
  const first = recordsOf(batch, 0, INFLATED_MAX).next();
  if (first.done === true) return undefined;
  const value = first.value.headers.find(({ key }) => key === "traceparent")?.value ?? null;
  if (value === null || value.length > BYTES_MAX) return undefined;
  return traceParentIn(Buffer.from(value).toString("latin1"));
}

// ------------------------------------------------------------ Produce attributes

type ProducedBatch = { readonly index: number; readonly topic: string; readonly records: number };

const noTimes: ProduceTimes = { queueMs: 0, appendMs: 0, syncMs: 0, replicationMs: 0 };

const sumOf = ({ queueMs, appendMs, syncMs, replicationMs }: ProduceTimes): number =>
  queueMs + appendMs + syncMs + replicationMs;

/**
 * Describes where a request's batches went and how the slowest one spent its time. `tookMs` is the
 * time until all partitions replied.
 */
export function factsOf(
  batches: readonly ProducedBatch[],
  answers: readonly Outcome<ProduceReply>[],
  tookMs: number,
): SpanFacts {
  const times = answers.flatMap((answer) => (answer.ok ? (answer.value.times ?? []) : []));
  const slowest = times.reduce((a, b) => (sumOf(b) > sumOf(a) ? b : a), noTimes);
  const [first] = batches;
  const [answer] = answers;
  const isOneTopic = batches.every(({ topic }) => topic === first?.topic);
  const isOne = batches.length === 1;
  return {
    topic: isOneTopic ? first?.topic : undefined,
    partition: isOne ? String(first?.index) : undefined,
    offset: isOne && answer?.ok === true ? answer.value.baseOffset : undefined,
    records: batches.reduce((sum, { records }) => sum + records, 0),
    queue: slowest.queueMs,
    append: slowest.appendMs,
    sync: slowest.syncMs,
    replication: slowest.replicationMs,
    hop: times.length === 0 ? undefined : Math.max(0, tookMs - sumOf(slowest)),
  };
}

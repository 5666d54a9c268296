// What the attributes of spans are called: those of OpenTelemetry's conventions for messaging, which may still change, and our
// own beside them. docs/HISTORY.md shows this table.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ProduceRequest } from "../../../protocol/src/kafka/messages/00-produce.ts";
import { batchSizeAt, codecOf, recordsOf } from "../../../protocol/src/kafka/record-batch.ts";
import type { TracingSettings } from "../../config/monitoring-config.ts";
import type { Environment, Outbox, Protocol } from "../../runtime/actor.ts";
import type { SpanPlace } from "../../runtime/spans.ts";
import type { ProduceReply, ProduceTimes } from "../partition/messages.ts";
import type { Handler } from "./handlers/handler.ts";
import type { PendingRequest } from "./connection/kafka-channel.ts";
import type { RequestContext } from "./request-context.ts";

export const attributes = {
  system: ["messaging.system", "always `kafka`"],
  operation: ["messaging.operation.name", "the API, as `Produce`"],
  operationType: [
    "messaging.operation.type",
    "`send`, `receive` or `settle`, where it is one of these",
  ],
  topic: ["messaging.destination.name", "the topic, where there is one"],
  partition: ["messaging.destination.partition.id", "the partition, where there is one"],
  group: ["messaging.consumer.group.name", "the group that the request names"],
  client: ["messaging.client.id", "the client id"],
  records: ["messaging.batch.message_count", "records that were written"],
  offset: [
    "messaging.kafka.offset",
    "the offset of the first of them, where there is one partition",
  ],
  peer: ["network.peer.address", "where the client is"],
  error: ["error.type", "the first error in the answer, by Kafka's name"],
  node: ["gofka.node.id", "the node that served it"],
  queue: ["gofka.wait.queue", "ms: behind other requests, at the front door and at the partition"],
  hop: ["gofka.wait.hop", "ms: on the way between worker threads, and until these had time for it"],
  append: ["gofka.wait.append", "ms: checked and written to the log's file"],
  sync: ["gofka.wait.sync", "ms: until it was on disk, where that is waited for"],
  replication: ["gofka.wait.replication", "ms: until all replicas in sync had it"],
  others: ["gofka.wait.others", "ms: for records to come, or for the other members of a group"],
  throttle: ["gofka.wait.throttle", "ms: for so long the client is to pause by its quota"],
} as const;

type Attribute = keyof typeof attributes;
type SpanFacts = { readonly [Name in Attribute]?: string | number | undefined };

/** Without those that are not known, and waits of nothing. */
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

// Makes a span of a request, if it is one of those that are traced: a producer that traces its records decides for them, and of
// all others it is as many as `gofka.tracing.ratio` says.

const PRODUCE = 0;
const operationTypes: Readonly<Record<number, string>> = { 0: "send", 1: "receive", 8: "settle" };
const LINKS_MAX = 16;

/** More than there are error codes; the first place is that of -1. */
const CODES = 1024;

/** The first error in the answer. */
export function noteError(traced: Traced, { countErrors }: Handler, response: object): void {
  const counts = new Float64Array(CODES);
  countErrors(response, counts, 1);
  const at = counts.findIndex((count, place) => place !== 1 && count > 0);
  if (at >= 0) traced.errorCode = at - 1;
}

/** A request that is traced, while it is served. */
export type Traced = {
  readonly parents: readonly TraceParent[];
  /** What its handler has found out. */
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

  /** Undefined: it is not one of those. */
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

// Traces that records are of already: their producers say so in the header `traceparent` (W3C Trace Context). Batches are looked
// into before anybody has checked them, so nothing here relies on what they say.

type TraceParent = SpanPlace & { readonly isSampled: boolean };

const FORM = /^(?!ff)[0-9a-f]{2}-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(?:$|-)/;
const BYTES_MAX = 256;
const BATCHES_MAX = 16;
const INFLATED_MAX = 1024 * 1024;

export function traceParentIn(text: string): TraceParent | undefined {
  const [, traceId = "", spanId = "", flags = ""] = FORM.exec(text) ?? [];
  if (!/[1-9a-f]/.test(traceId) || !/[1-9a-f]/.test(spanId)) return undefined;
  return { traceId, spanId, isSampled: (Number.parseInt(flags, 16) & 1) === 1 };
}

/** Of the first record of each batch. Compressed ones are opened when that is asked for. */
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

// What a span of a Produce request tells: where its batches went, and where the time of the slowest one did.

type ProducedBatch = { readonly index: number; readonly topic: string; readonly records: number };

const noTimes: ProduceTimes = { queueMs: 0, appendMs: 0, syncMs: 0, replicationMs: 0 };

const sumOf = ({ queueMs, appendMs, syncMs, replicationMs }: ProduceTimes): number =>
  queueMs + appendMs + syncMs + replicationMs;

/** `tookMs`: until all partitions had answered. */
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

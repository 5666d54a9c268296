// Fetches the start and end offsets of partitions that other nodes lead, from their meters over the
// bulk lane. If a node doesn't answer in time, the offsets of its partitions stay unknown.

import type { Check } from "../../base/message-checks.ts";
import { isCount, isInt32, listOf, tuple } from "../../base/message-checks.ts";
import type { ArgsOf, BulkCasts, Environment, Outbox, Protocol } from "../../runtime/actor.ts";
import type { Routine, Signal } from "../../runtime/routine.ts";
import { fire, newSignal, waitFor } from "../../runtime/routine.ts";
import type { KnownBroker } from "../replication/messages.ts";

export const CHANNEL = "ends";
const WITHIN_MS = 1_000;
/** Maximum partitions per message. */
const PLACES_MAX = 2_000;

export type Place = readonly [topicId: string, index: number];
type Message =
  | readonly ["ask", id: number, places: readonly Place[]]
  /** Sent before `ends`. Older releases ignore it and don't send it. */
  | readonly ["starts", id: number, starts: readonly number[]]
  /** -1 if unknown. */
  | readonly ["ends", id: number, ends: readonly number[]];

/** The offset range that consumers can read. */
export type Extent = {
  readonly start: number;
  /** -1 if unknown. */
  readonly end: number;
};

type PendingQuestion = {
  readonly nodeId: number;
  readonly places: readonly Place[];
  readonly signal: Signal;
  isSent: boolean;
  starts: readonly number[];
  ends: readonly number[];
};
type Peer = Pick<ArgsOf<BulkCasts, "bulkOpened">, "nodeId" | "workerIndex">;

export class RemoteOffsets {
  readonly #out: Pick<Outbox<Protocol>, "peer">;
  readonly #environment: Pick<Environment, "monotonicMs">;
  /** Node ID -> workers that we have a stream to. */
  readonly #streams = new Map<number, Set<number>>();
  /** Node ID -> the address that was dialed. */
  readonly #dialled = new Map<number, string>();
  readonly #asked = new Map<number, PendingQuestion>();
  #lastId = 0;

  constructor(out: Pick<Outbox<Protocol>, "peer">, environment: Pick<Environment, "monotonicMs">) {
    this.#out = out;
    this.#environment = environment;
    out.peer({ do: "subscribe", lane: "bulk", channel: CHANNEL });
  }

  /** Queries all nodes in parallel. Returns each node's extents in the order of its places. */
  *of(
    placesOf: ReadonlyMap<number, readonly Place[]>,
    brokers: readonly KnownBroker[],
  ): Routine<ReadonlyMap<number, readonly Extent[]>> {
    const untilMs = this.#environment.monotonicMs() + WITHIN_MS;
    const questions = [...placesOf].flatMap(([nodeId, places]) => {
      const broker = brokers.find((each) => each.nodeId === nodeId);
      return broker === undefined ? [] : this.#ask(broker, places);
    });
    const found = new Map<number, Extent[]>();
    for (const [id, asked] of questions) {
      const leftMs = Math.max(0, untilMs - this.#environment.monotonicMs());
      if (asked.ends.length === 0) yield* waitFor(asked.signal, leftMs);
      this.#asked.delete(id);
      const { nodeId, places, starts, ends } = asked;
      const all = found.get(nodeId) ?? [];
      const extents = places.map((_, at) => ({ start: starts[at] ?? 0, end: ends[at] ?? -1 }));
      found.set(nodeId, [...all, ...extents]);
    }
    return found;
  }

  #ask({ nodeId, host, port }: KnownBroker, places: readonly Place[]): [number, PendingQuestion][] {
    this.#dial(nodeId, { host, port });
    const questions: [number, PendingQuestion][] = [];
    for (let from = 0; from < places.length; from += PLACES_MAX) {
      const asked: PendingQuestion = {
        nodeId,
        places: places.slice(from, from + PLACES_MAX),
        signal: newSignal(),
        isSent: false,
        starts: [],
        ends: [],
      };
      const id = ++this.#lastId;
      this.#asked.set(id, asked);
      questions.push([id, asked]);
    }
    if (this.#streams.has(nodeId)) this.#sendPending(nodeId);
    return questions;
  }

  #dial(nodeId: number, address: { readonly host: string; readonly port: number }): void {
    const where = `${address.host}:${address.port}`;
    if (this.#dialled.get(nodeId) === where) return;
    this.#dialled.set(nodeId, where);
    this.#out.peer({ do: "dial", lane: "bulk", nodeId, address });
  }

  #sendPending(nodeId: number): void {
    for (const [id, asked] of this.#asked) {
      if (asked.nodeId !== nodeId || asked.isSent) continue;
      asked.isSent = true;
      this.#send({ nodeId }, ["ask", id, asked.places]);
    }
  }

  #send(to: { readonly nodeId: number; readonly workerIndex?: number }, message: Message): void {
    this.#out.peer({ do: "send", lane: "bulk", channel: CHANNEL, ...to, message });
  }

  // ------------------------------------------------------------ messages from other nodes

  opened({ nodeId, workerIndex }: Peer): void {
    const streams = this.#streams.get(nodeId) ?? new Set();
    this.#streams.set(nodeId, streams.add(workerIndex));
    this.#sendPending(nodeId);
  }

  closed({ nodeId, workerIndex }: Peer): void {
    const streams = this.#streams.get(nodeId);
    streams?.delete(workerIndex);
    if (streams?.size === 0) this.#streams.delete(nodeId);
  }

  /** Handles an answer, or returns a question for the caller to answer. */
  receive(
    message: unknown,
  ): { readonly id: number; readonly places: readonly Place[] } | undefined {
    if (isQuestion(message)) {
      const [, id, places] = message as Extract<Message, readonly ["ask", ...unknown[]]>;
      return { id, places };
    }
    if (!isAnswer(message)) return undefined;
    const [kind, id, offsets] = message as Exclude<Message, readonly ["ask", ...unknown[]]>;
    const asked = this.#asked.get(id);
    if (asked?.places.length !== offsets.length) return undefined;
    asked[kind] = offsets;
    if (kind === "ends") fire(asked.signal);
    return undefined;
  }

  answer({ nodeId, workerIndex }: Peer, id: number, extents: readonly Extent[]): void {
    const to = { nodeId, workerIndex };
    this.#send(to, ["starts", id, extents.map(({ start }) => start)]);
    this.#send(to, ["ends", id, extents.map(({ end }) => end)]);
  }
}

const is =
  (...words: readonly string[]): Check =>
  (value) =>
    words.includes(value as string);
const isTopicId: Check = (value) => typeof value === "string" && value.length <= 64;
const isOffset: Check = (value) => value === -1 || isCount(value);
const isQuestion = tuple(is("ask"), isCount, listOf(tuple(isTopicId, isInt32), PLACES_MAX));
const isAnswer = tuple(is("starts", "ends"), isCount, listOf(isOffset, PLACES_MAX));

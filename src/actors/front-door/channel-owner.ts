// What a client connection (kafka-channel.ts) needs of its front door, and what it is told about itself.

import type { BufferPool } from "../../../protocol/src/base/buffer-pool.ts";
import type { SocketCommand } from "../../runtime/actor.ts";
import type { SocketAddress } from "../../runtime/ports.ts";
import type { Admission } from "./admission.ts";
import type { AnswerMemory } from "./answer-memory.ts";
import type { Frame, FrameProblem } from "./frame-splitter.ts";
import type { KafkaChannel, PendingRequest } from "./kafka-channel.ts";

export type ConnectionBounds = {
  readonly frameBytesMax: number;
  readonly requestsInFlightMax: number;
  /** Answers that have not left: above it nothing more is dispatched. One answer may pass it. */
  readonly unsentBytesMax: number;
};

export type ConnectionFacts = {
  readonly id: number;
  readonly listener: string;
  readonly remote: SocketAddress;
  readonly local: SocketAddress;
};

/** What a connection needs of its front door. */
export type ConnectionOwner = {
  readonly pool: Admission;
  /** Where frames are gathered. */
  readonly lender: BufferPool;
  readonly bounds: ConnectionBounds;
  /** Bytes of answers in memory, over all connections of the worker. */
  readonly memory: Pick<AnswerMemory, "count" | "isFilling" | "isFull" | "wait" | "stopWaiting">;
  /** Monotonic. */
  readonly nowMs: () => number;
  socket(command: SocketCommand): void;
  /** Whether the frame's request may have a bulky answer. */
  isBulky(frame: Frame): boolean;
  /** Starts serving; the answer comes through `Connection.answer`, now or later. */
  dispatch(connection: KafkaChannel, request: PendingRequest): void;
  loggedIn(connection: KafkaChannel): void;
  loginFailed(connection: KafkaChannel, why: string): void;
  /** Is to hear `unmute` when the time is over. */
  muted(connection: KafkaChannel, forMs: number): void;
  /** Its bytes are no Kafka frames; the connection ends by itself. */
  sentGarbage(connection: KafkaChannel, problem: FrameProblem): void;
};

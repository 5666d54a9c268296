// Watches the clients' connections. Every request must get exactly one response, in request order,
// unless the connection closes. Once the faults have stopped, no request may hang.

import { FrameReader } from "../../../clients/node/src/frame-reader.ts";
import { readRequestHeader } from "../../../protocol/src/kafka/frame.ts";
import { Reader, WireError } from "../../../protocol/src/kafka/wire.ts";
import type { Connection, Sockets } from "../../../src/runtime/ports.ts";
import type { Life } from "../core/life.ts";
import type { Verdict } from "../core/verdict.ts";

const FRAME_BYTES_MAX = 256 * 1024 * 1024;
const PRODUCE = 0;
const FETCH = 1;
const PRODUCE_FLEXIBLE_FROM = 9;

type Pending = {
  readonly apiKey: number;
  readonly version: number;
  readonly correlationId: number;
  readonly sentAtMs: number;
  /** Time that the request itself allows the broker to wait. */
  readonly mayWaitMs: number;
};

/** A connection as seen from the client's end. */
class WatchedConnection {
  readonly who: string;
  readonly pending: Pending[] = [];
  private readonly verdict: Verdict;
  private readonly nowMs: () => number;
  private readonly requests = new FrameReader(FRAME_BYTES_MAX);
  private readonly responses = new FrameReader(FRAME_BYTES_MAX);

  constructor(who: string, verdict: Verdict, nowMs: () => number) {
    this.who = who;
    this.verdict = verdict;
    this.nowMs = nowMs;
  }

  written(chunks: readonly Uint8Array[]): void {
    for (const chunk of chunks) {
      for (const frame of this.requests.push(chunk)) this.requested(frame);
    }
  }

  received(chunk: Uint8Array): void {
    try {
      for (const frame of this.responses.push(chunk)) this.answered(frame);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      this.verdict.fail("responses are well-formed", `${this.who}: ${error.message}`);
    }
  }

  private requested(frame: Uint8Array): void {
    const reader = new Reader(frame);
    const { apiKey, apiVersion: version, correlationId } = readRequestHeader(reader);
    if (apiKey === PRODUCE && acksOf(reader, version) === 0) return;
    const mayWaitMs = apiKey === FETCH ? maxWaitOf(reader, version) : 0;
    this.pending.push({ apiKey, version, correlationId, sentAtMs: this.nowMs(), mayWaitMs });
  }

  private answered(frame: Uint8Array): void {
    const correlationId = new Reader(frame).int32();
    const next = this.pending.shift();
    this.verdict.hold(
      next?.correlationId === correlationId,
      "responses arrive in request order",
      () => `${this.who}: got response ${correlationId}, expected ${next?.correlationId ?? "none"}`,
    );
  }
}

function acksOf(reader: Reader, version: number): number {
  if (version >= PRODUCE_FLEXIBLE_FROM) reader.compactNullableString();
  else if (version >= 3) reader.nullableString();
  return reader.int16();
}

/** From version 15, the replica id is a tagged field (KIP-903). */
function maxWaitOf(reader: Reader, version: number): number {
  if (version < 15) reader.int32();
  return reader.int32();
}

export class WireWatch {
  /** Number of responses, for the report. */
  answeredCount = 0;
  private readonly verdict: Verdict;
  private readonly nowMs: () => number;
  private readonly open = new Set<WatchedConnection>();

  constructor(verdict: Verdict, nowMs: () => number) {
    this.verdict = verdict;
    this.nowMs = nowMs;
  }

  /** Wraps the port so that its connections are watched until the owner ends. */
  watch(sockets: Sockets, owner: Life): Sockets {
    return {
      listen: (options, events) => sockets.listen(options, events),
      connect: (to, events) => {
        const watched = new WatchedConnection(owner.name, this.verdict, this.nowMs);
        owner.onEnd(() => this.open.delete(watched));
        sockets.connect(to, {
          opened: (connection) => {
            this.open.add(watched);
            events.opened(this.wrap(connection, watched));
          },
          bytes: (chunk) => {
            const before = watched.pending.length;
            watched.received(chunk);
            this.answeredCount += before - watched.pending.length;
            events.bytes(chunk);
          },
          drained: () => events.drained(),
          closed: (fault) => {
            this.open.delete(watched);
            events.closed(fault);
          },
        });
      },
    };
  }

  /**
   * Checks that no request has waited more than `withinMs` beyond its own maximum wait. Time before
   * `sinceMs` doesn't count.
   */
  checkForgotten(sinceMs: number, withinMs: number): void {
    const nowMs = this.nowMs();
    for (const { who, pending } of this.open) {
      const oldest = pending[0];
      if (oldest === undefined) continue;
      const waitedMs = nowMs - Math.max(oldest.sentAtMs, sinceMs) - oldest.mayWaitMs;
      this.verdict.hold(waitedMs <= withinMs, "no request is forgotten", () => {
        const what = oldest.apiKey === FETCH ? "fetch" : `request of API ${oldest.apiKey}`;
        const when = `sent at ${oldest.sentAtMs.toFixed(3)}`;
        return `${who}: ${what} ${oldest.correlationId} v${oldest.version}, ${when}`;
      });
    }
  }

  /** Stops expecting responses when the client destroys the connection. */
  private wrap(connection: Connection, watched: WatchedConnection): Connection {
    return {
      remote: connection.remote,
      local: connection.local,
      bufferedBytes: () => connection.bufferedBytes(),
      write: (chunks) => {
        watched.written(chunks);
        connection.write(chunks);
      },
      pause: () => connection.pause(),
      resume: () => connection.resume(),
      end: () => connection.end(),
      destroy: () => {
        this.open.delete(watched);
        connection.destroy();
      },
    };
  }
}

// A connection that sends arbitrary bytes, well-formed or not, and reports what comes back: a
// frame, a timeout or a close.

import { createConnection } from "node:net";
import type { Socket } from "node:net";
import { FrameReader } from "../../clients/node/src/frame-reader.ts";
import type { DraftShape, InferShape, Message, Shape } from "../../protocol/src/kafka/schema.ts";
import {
  beginFrame,
  endFrame,
  readResponseHeader,
  writeRequestHeader,
} from "../../protocol/src/kafka/frame.ts";
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from "../../protocol/src/kafka/messages/18-api-versions.ts";
import { Reader } from "../../protocol/src/kafka/wire.ts";

export type Received = "closed" | "silence" | Uint8Array;

/** Fits a 100 MiB record plus response overhead. */
const FRAME_BYTES_MAX = 128 * 1024 * 1024;

export class RawConnection {
  private readonly socket: Socket;
  private readonly reader = new FrameReader(FRAME_BYTES_MAX);
  /** Frames that have arrived but haven't been consumed. */
  private readonly received: Uint8Array[] = [];
  private waiting: (() => void) | undefined;
  private correlationId = 0;
  closed = false;

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.setNoDelay(true);
    socket.on("data", (chunk) => {
      this.received.push(...this.reader.push(chunk));
      this.waiting?.();
    });
    socket.on("error", () => undefined);
    socket.on("close", () => {
      this.closed = true;
      this.waiting?.();
    });
  }

  static open(bootstrap: string): Promise<RawConnection> {
    const [host, port] = bootstrap.split(":");
    const { promise, resolve, reject } = Promise.withResolvers<RawConnection>();
    const socket = createConnection({ host: host!, port: Number(port) });
    socket.once("connect", () => resolve(new RawConnection(socket)));
    socket.once("error", reject);
    return promise;
  }

  send(bytes: Uint8Array): void {
    this.socket.write(bytes);
  }

  /** Returns the next frame, without its length prefix. */
  async receive(timeoutMs = 5_000): Promise<Received> {
    const deadlineMs = performance.now() + timeoutMs;
    for (;;) {
      const frame = this.received.shift();
      if (frame !== undefined) return frame;
      if (this.closed) return "closed";
      const leftMs = deadlineMs - performance.now();
      if (leftMs <= 0) return "silence";
      await this.something(leftMs);
    }
  }

  private something(timeoutMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, timeoutMs);
    this.waiting = resolve;
    return promise.finally(() => clearTimeout(timer));
  }

  /** Sends a well-formed request and returns the decoded response. */
  async ask<Q extends Shape, A extends Shape>(
    api: { request: Message<Q>; response: Message<A> },
    version: number,
    body: DraftShape<Q>,
  ): Promise<InferShape<A>> {
    this.send(this.frameOf(api.request, version, body));
    const received = await this.receive(10_000);
    if (typeof received === "string") throw new Error(`${api.request.name}: ${received}`);
    const reader = new Reader(received);
    readResponseHeader(reader, api.request.apiKey, version);
    return api.response.at(version).decode(reader);
  }

  frameOf<Q extends Shape>(request: Message<Q>, version: number, body: DraftShape<Q>): Uint8Array {
    const writer = beginFrame();
    const correlationId = ++this.correlationId;
    const header = { apiKey: request.apiKey, apiVersion: version, correlationId, clientId: "raw" };
    writeRequestHeader(writer, header);
    request.at(version).encode(writer, body);
    return new Uint8Array(Buffer.concat(endFrame(writer)));
  }

  /** Makes responses pile up, first in the kernel and then in the node. */
  stopReading(): void {
    this.socket.pause();
  }

  resumeReading(): void {
    this.socket.resume();
  }

  end(): void {
    this.socket.destroy();
  }
}

/** Throws unless an ApiVersions request on this connection succeeds. */
export async function isHealthy(connection: RawConnection): Promise<void> {
  const pair = { request: ApiVersionsRequest, response: ApiVersionsResponse };
  const body = { clientSoftwareName: "raw", clientSoftwareVersion: "1" };
  const { errorCode } = await connection.ask(pair, 3, body);
  if (errorCode !== 0) throw new Error(`ApiVersions returned error ${errorCode}`);
}

// A connection to one broker. Negotiates API versions, sends requests and matches responses to
// them. Uses callbacks instead of promises so that the simulator controls all scheduling.
//
// Callers must be able to distinguish three outcomes of a request: it got a response, it was never
// sent (`stopped`, `ECONNREFUSED`), or its outcome is unknown (`timeout`, `ECONNRESET`).

import { bootstrapAddress } from "../../../protocol/src/base/bootstrap-address.ts";
import type { Fault, Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { TlsDialOptions } from "../../../protocol/src/base/tls-settings.ts";
import { gofkaVersion } from "../../../protocol/src/base/version.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  beginFrame,
  endFrame,
  readResponseHeader,
  writeRequestHeader,
} from "../../../protocol/src/kafka/frame.ts";
import type { ApiVersionsResponse } from "../../../protocol/src/kafka/messages/18-api-versions.ts";
import { ApiVersionsRequest } from "../../../protocol/src/kafka/messages/18-api-versions.ts";
import type { Draft, Infer, Message, Shape } from "../../../protocol/src/kafka/schema.ts";
import { DraftError, Reader, WireError } from "../../../protocol/src/kafka/wire.ts";
import type {
  Clock,
  Connection,
  Random,
  SocketAddress,
  Dialer,
  TimerHandle,
} from "../../../protocol/src/ports.ts";
import { FrameReader } from "./frame-reader.ts";
import { LoggingIn } from "./logging-in.ts";
import type { ClientLogin } from "./login.ts";
import { Pause } from "./pause.ts";
import type { Range } from "./served-versions.ts";
import { decodeVersions, rangesOf } from "./served-versions.ts";

export type ClientPorts = {
  readonly sockets: Dialer;
  readonly clock: Clock;
  /** Needed to generate member ids for the consumer protocol (KIP-1082). */
  readonly random?: Random;
  /**
   * True if written buffers can be reused once the response arrives. The simulator's brokers keep
   * references to them.
   */
  readonly forgetsWritten?: boolean;
};

export type ConnectionOptions = {
  readonly clientId: string;
  readonly requestTimeoutMs: number;
  /** Maximum number of requests in flight. Further requests are queued. */
  readonly inFlightMax?: number;
  readonly responseBytesMax: number;
  /** Called for each request that completes or times out. */
  readonly reported?: (request: RequestReport) => void;
  /** Called with the broker's ApiVersions response. */
  readonly introduced?: (answer: Infer<typeof ApiVersionsResponse>) => void;
  /** Default: plaintext. */
  readonly tls?: TlsDialOptions | undefined;
  /** Default: no authentication. */
  readonly login?: ClientLogin | undefined;
};

/** Payload of the `REQUEST` and `REQUEST_TIMEOUT` events. */
export type RequestReport = {
  /** Numeric Kafka API key. */
  readonly apiKey: number;
  /** API name, such as `Produce`. */
  readonly apiName: string;
  /** API version of the request. */
  readonly apiVersion: number;
  /** Broker address as `host:port`. */
  readonly broker: string;
  /** Correlation id, unique within the connection. */
  readonly correlationId: number;
  /** Time from sending to the response or timeout, in milliseconds. */
  readonly duration: number;
  /** Response size in bytes, or 0 after a timeout. */
  readonly size: number;
};

/** A request and its response, as declared in protocol/src/kafka/messages. */
export type ApiPair<Q extends Shape, R extends Shape> = {
  readonly request: Message<Q>;
  readonly response: Message<R>;
};

type PendingRequest = {
  readonly correlationId: number;
  readonly apiKey: number;
  readonly name: string;
  readonly version: number;
  readonly decode: (reader: Reader) => unknown;
  readonly done: (outcome: Outcome<unknown>) => void;
  readonly sentMs: number;
  /** Total throttle time on this connection when the request's timer started. */
  pausedMs: number;
  timer: TimerHandle | undefined;
};

/**
 * Version of ApiVersions to try first. An older broker rejects it, and the client then steps down.
 */
const API_VERSIONS_FIRST = 4;
const IN_FLIGHT_MAX = 20;
/**
 * Limit on buffered bytes for requests that get no response. Above it, senders wait for a drain.
 */
const UNSENT_BYTES_MAX = 1024 * 1024;

export class ClientConnection {
  readonly address: SocketAddress;
  private readonly ports: ClientPorts;
  private readonly options: ConnectionOptions;
  private readonly closed: (fault: Fault) => void;
  private readonly frames: FrameReader;
  private socket: Connection | undefined;
  private ranges: ReadonlyMap<number, Range> | undefined;
  private readonly waiting: PendingRequest[] = [];
  /** Requests waiting for version negotiation, authentication or a free in-flight slot. */
  private readonly queued: (() => void)[] = [];
  /** Callbacks of no-response requests that are waiting for the socket to drain. */
  private readonly leaving: PendingRequest["done"][] = [];
  private readonly pause: Pause;
  private readonly connecting: TimerHandle;
  private readonly beganMs: number;
  /** Time of the last response, or -Infinity before the first. */
  answeredMs = -Infinity;
  private nextCorrelationId = 1;
  private readonly login: LoggingIn | undefined;
  private over: Fault | undefined;

  constructor(
    ports: ClientPorts,
    address: SocketAddress,
    options: ConnectionOptions,
    closed: (fault: Fault) => void,
  ) {
    this.ports = ports;
    this.address = address;
    this.options = options;
    this.closed = closed;
    this.frames = new FrameReader(options.responseBytesMax);
    this.beganMs = ports.clock.monotonicMs();
    this.pause = new Pause(ports.clock, () => this.goOn());
    const { requestTimeoutMs, login } = options;
    if (login !== undefined) {
      this.login = new LoggingIn(ports.clock, login, requestTimeoutMs, {
        say: (api, body, said) => this.say(api, body, said),
        refused: (why) => this.refused(why),
        mayBegin: () => this.goOn(),
      });
    }
    this.connecting = ports.clock.startTimer(requestTimeoutMs, () => {
      this.finish(failure("timeout", `no connection to the broker within ${requestTimeoutMs} ms`));
    });
    const events = {
      opened: (socket: Connection) => this.opened(socket),
      bytes: (chunk: Uint8Array) => this.received(chunk),
      room: () => this.frames.room(),
      drained: () => {
        for (const done of this.leaving.splice(0)) done(success(null));
      },
      closed: (fault: Outcome<null>) =>
        this.finish(fault.ok ? failure("ECONNRESET", "the broker closed the connection") : fault),
    };
    ports.sockets.connect(address, events, undefined, options.tls);
  }

  /** Sends a request using the newest version that both sides support. */
  request<Q extends Shape, R extends Shape>(
    { request, response }: ApiPair<Q, R>,
    body: Draft<Message<Q>> | ((version: number) => Draft<Message<Q>>),
    done: (outcome: Outcome<Infer<Message<R>>>) => void,
    { timeoutMs = this.options.requestTimeoutMs, answered = true } = {},
  ): void {
    this.inTurn(done, () => {
      const version = this.versionOf(request);
      if (version === undefined) {
        return done(failure("refused", `the broker does not serve ${request.name}`));
      }
      const draft = typeof body === "function" ? body(version) : body;
      this.send(request, version, draft, {
        decode: (reader) => response.at(version).decodeWhole(reader),
        done: done as (outcome: Outcome<unknown>) => void,
        timeoutMs,
        answered,
      });
    });
  }

  /** Returns the version to use, or undefined if it's unsupported or not negotiated yet. */
  versionOf(request: Message<Shape> | { apiKey: number; versions: readonly [number, number] }) {
    const range = this.ranges?.get(request.apiKey);
    if (range === undefined) return undefined;
    const version = Math.min(range.max, request.versions[1]);
    return version >= Math.max(range.min, request.versions[0]) ? version : undefined;
  }

  /** Time that the oldest pending request has been waiting, or 0 if nothing is pending. */
  get owesAnswerMs(): number {
    const [next] = this.waiting;
    const sinceMs = next?.sentMs ?? (this.ranges === undefined ? this.beganMs : null);
    if (sinceMs === null || this.pause.isOn) return 0;
    return this.ports.clock.monotonicMs() - sinceMs;
  }

  close(): void {
    this.finish(failure("stopped", "the client closed the connection"));
  }

  private inTurn<T>(done: (outcome: Outcome<T>) => void, run: () => void): void {
    this.queued.push(() => {
      if (this.over !== undefined) done(failure("stopped", this.over.detail));
      else run();
    });
    this.runQueued();
  }

  private runQueued(): void {
    while (this.over !== undefined || this.mayAsk()) {
      const run = this.queued.shift();
      if (run === undefined) return;
      run();
    }
  }

  private mayAsk(): boolean {
    const { inFlightMax = IN_FLIGHT_MAX } = this.options;
    if (this.ranges === undefined || this.pause.isOn) return false;
    return this.login?.isOpen !== true && this.waiting.length < inFlightMax;
  }

  private opened(socket: Connection): void {
    if (this.over !== undefined) return socket.destroy();
    this.socket = socket;
    this.ports.clock.stopTimer(this.connecting);
    this.askVersions(API_VERSIONS_FIRST);
  }

  private askVersions(version: number): void {
    const body = { clientSoftwareName: "gofka", clientSoftwareVersion: gofkaVersion };
    this.send(ApiVersionsRequest, version, body, {
      decode: (reader) => decodeVersions(reader, version),
      done: (outcome) => {
        if (!outcome.ok) return this.finish(outcome);
        const answer = outcome.value as Infer<typeof ApiVersionsResponse>;
        const { errorCode, apiKeys } = answer;
        if (errorCode === ErrorCode.UNSUPPORTED_VERSION && version > 0) {
          const max = apiKeys.find(({ apiKey }) => apiKey === ApiVersionsRequest.apiKey);
          return this.askVersions(Math.min(max?.maxVersion ?? 0, version - 1));
        }
        this.options.introduced?.(answer);
        this.ranges = rangesOf(answer);
        this.login?.begin();
      },
      timeoutMs: this.options.requestTimeoutMs,
      answered: true,
    });
  }

  private refused(why: string): void {
    this.finish(failure("refused", `authentication failed: ${why}`));
  }

  /** Sends a SASL request, bypassing the queue. */
  private say<Q extends Shape, R extends Shape>(
    { request, response }: ApiPair<Q, R>,
    body: Draft<Message<Q>>,
    said: (answer: Infer<Message<R>>) => void,
  ): void {
    const version = this.versionOf(request);
    if (version === undefined) return this.refused(`the broker does not serve ${request.name}`);
    this.send(request, version, body, {
      decode: (reader) => response.at(version).decodeWhole(reader),
      done: (outcome) => {
        if (outcome.ok) said(outcome.value as Infer<Message<R>>);
      },
      timeoutMs: this.options.requestTimeoutMs,
      answered: true,
    });
  }

  private send<Q extends Shape>(
    request: Message<Q>,
    version: number,
    body: Draft<Message<Q>>,
    how: Pick<PendingRequest, "decode" | "done"> & { timeoutMs: number; answered: boolean },
  ): void {
    const { decode, done } = how;
    const { apiKey } = request;
    const correlationId = this.nextCorrelationId++;
    const writer = beginFrame();
    const { clientId } = this.options;
    try {
      writeRequestHeader(writer, { apiKey, apiVersion: version, correlationId, clientId });
      request.at(version).encode(writer, body);
    } catch (error) {
      // The application's values don't fit this broker's message version. Fail only this request.
      if (!(error instanceof DraftError)) throw error;
      return done(failure("refused", this.encodingFailure(error)));
    }
    this.socket?.write(endFrame(writer));
    if (!how.answered) {
      const isCrowded = (this.socket?.bufferedBytes() ?? 0) > UNSENT_BYTES_MAX;
      return isCrowded ? void this.leaving.push(done) : done(success(null));
    }
    const sentMs = this.ports.clock.monotonicMs();
    const pausedMs = this.pause.totalMs;
    const waiting = {
      correlationId,
      apiKey,
      name: request.name,
      version,
      decode,
      done,
      sentMs,
      pausedMs,
      timer: undefined,
    };
    this.waiting.push(waiting);
    this.limit(waiting, how.timeoutMs, () => {
      this.report(waiting, 0);
      // Responses arrive in order, so the connection is unusable once one is missing.
      this.finish(failure("timeout", `no answer to ${request.name} within ${how.timeoutMs} ms`));
    });
  }

  private encodingFailure({ message, where, isOfOtherVersion }: DraftError): string {
    if (!isOfOtherVersion) return message;
    const [name, version, field] = where.split(" ");
    return `the broker ${bootstrapAddress(this.address)} does not support ${field} (${name} ${version})`;
  }

  private limit(waiting: PendingRequest, withinMs: number, tooLate: () => void): void {
    waiting.timer = this.ports.clock.startTimer(withinMs, () => {
      const moreMs = this.pause.totalMs - waiting.pausedMs;
      waiting.pausedMs += moreMs;
      if (moreMs > 0) this.limit(waiting, moreMs, tooLate);
      else tooLate();
    });
  }

  private received(chunk: Uint8Array): void {
    try {
      for (const frame of this.frames.push(chunk)) this.answer(frame);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      this.finish(failure("corrupt", error.message));
    }
  }

  private answer(frame: Uint8Array): void {
    const next = this.waiting[0];
    if (next === undefined)
      throw new WireError("the broker sent a response with no request pending", 0);
    const reader = new Reader(frame);
    const correlationId = readResponseHeader(reader, next.apiKey, next.version);
    if (correlationId !== next.correlationId) {
      throw new WireError(
        `the broker answered request ${correlationId} before request ${next.correlationId}`,
        0,
      );
    }
    const value = next.decode(reader);
    this.answeredMs = this.ports.clock.monotonicMs();
    this.waiting.shift();
    if (next.timer !== undefined) this.ports.clock.stopTimer(next.timer);
    this.report(next, frame.byteLength);
    this.pause.applyThrottle(value, this.ranges);
    next.done(success(value));
    this.goOn();
  }

  private report(
    { apiKey, name, version, correlationId, sentMs }: PendingRequest,
    size: number,
  ): void {
    const { reported } = this.options;
    if (reported === undefined) return;
    const apiName = name.slice(0, -"Request".length);
    const broker = bootstrapAddress(this.address);
    const duration = this.ports.clock.monotonicMs() - sentMs;
    reported({ apiKey, apiName, apiVersion: version, broker, correlationId, duration, size });
  }

  private goOn(): void {
    if (this.waiting.length === 0 && !this.pause.isOn) this.login?.beginIfDue();
    this.runQueued();
  }

  private finish(fault: Fault): void {
    if (this.over !== undefined) return;
    this.over = fault;
    this.ports.clock.stopTimer(this.connecting);
    this.pause.end();
    this.login?.end();
    this.socket?.destroy();
    const sent = this.socket !== undefined;
    const lost = sent ? failure("ECONNRESET", fault.detail) : fault;
    for (const { done, timer } of this.waiting.splice(0)) {
      if (timer !== undefined) this.ports.clock.stopTimer(timer);
      done(fault.fault === "timeout" ? fault : lost);
    }
    for (const done of this.leaving.splice(0)) done(lost);
    this.closed(fault);
    this.runQueued();
  }
}

// Sends spans to an OpenTelemetry collector in batches, one request at a time. A failing collector
// only costs spans: the queue is bounded and requests never wait for it. Loaded only if
// `gofka.tracing.endpoint` is set.
//
// Runs on: every worker thread that serves clients.

import { request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { errorText } from "../../protocol/src/base/error-text.ts";
import { clearTimeout, setTimeout } from "../../protocol/src/base/timers.ts";
import type { TracingSettings } from "../config/monitoring-config.ts";
import type { Logger, Span, SpanContext, Spans } from "../runtime/ports.ts";

export const exportBounds = {
  waitingMax: 2_048,
  batchMax: 256,
  everyMs: 1_000,
  /** Timeout for one request. */
  withinMs: 10_000,
};

export class Exporter implements Spans {
  readonly #url: URL;
  readonly #settings: TracingSettings;
  readonly #nodeId: number;
  readonly #log: Logger;
  readonly #bounds: typeof exportBounds;
  #waiting: Span[] = [];
  #isSending = false;
  #isDue = false;
  #lost = 0;
  /** Set so that only the first of consecutive failures is logged. */
  #isFailing = false;

  constructor(
    settings: TracingSettings,
    nodeId: number,
    log: Logger,
    bounds: typeof exportBounds = exportBounds,
  ) {
    this.#settings = settings;
    const { endpoint } = settings;
    const isWhole = new URL(endpoint).pathname.endsWith("/v1/traces");
    this.#url = new URL(isWhole ? endpoint : `${endpoint.replace(/\/+$/, "")}/v1/traces`);
    this.#nodeId = nodeId;
    this.#log = log;
    this.#bounds = bounds;
  }

  take(span: Span): void {
    if (this.#waiting.length >= this.#bounds.waitingMax) {
      this.#lost += 1;
      return;
    }
    this.#waiting.push(span);
    if (this.#isDue || this.#isSending) return;
    this.#isDue = true;
    setTimeout(() => this.#send(), this.#bounds.everyMs).unref();
  }

  #send(): void {
    this.#isDue = false;
    const spans = this.#waiting.splice(0, this.#bounds.batchMax);
    if (spans.length === 0) return;
    this.#isSending = true;
    this.#post(otlpOf(spans, this.#nodeId), (problem) => {
      this.#isSending = false;
      this.#logResult(problem, spans.length);
      if (this.#waiting.length === 0) return;
      this.#isDue = true;
      const isFull = problem === undefined && this.#waiting.length >= this.#bounds.batchMax;
      setTimeout(() => this.#send(), isFull ? 0 : this.#bounds.everyMs).unref();
    });
  }

  #logResult(problem: string | undefined, count: number): void {
    if (problem !== undefined) this.#lost += count;
    const isFirstFailure = problem !== undefined && !this.#isFailing;
    this.#isFailing = problem !== undefined;
    const endpoint = this.#url.origin;
    if (isFirstFailure) {
      const event = "dropping spans: the collector at gofka.tracing.endpoint isn't accepting them";
      this.#log.write("warn", event, { endpoint, problem });
    } else if (problem === undefined && this.#lost > 0) {
      this.#log.write("info", "spans were dropped", { endpoint, spans: this.#lost });
      this.#lost = 0;
    }
  }

  /** Calls `done` exactly once, without an argument on success. */
  #post(body: string, done: (problem?: string) => void): void {
    let isOver = false;
    const end = (problem?: string): void => {
      if (isOver) return;
      isOver = true;
      clearTimeout(deadline);
      sending.destroy();
      done(problem);
    };
    const headers = {
      ...Object.fromEntries(this.#settings.headers),
      "content-type": "application/json",
      "content-length": Buffer.byteLength(body),
    };
    const request = this.#url.protocol === "https:" ? httpsRequest : httpRequest;
    const sending = request(this.#url, { method: "POST", headers, agent: false });
    const deadline = setTimeout(() => end("request timed out"), this.#bounds.withinMs);
    deadline.unref();
    sending.on("socket", (socket) => socket.unref());
    sending.on("error", (error) => end(errorText(error)));
    sending.on("close", () => end("connection closed"));
    sending.on("response", ({ statusCode = 0 }) => {
      end(statusCode >= 200 && statusCode < 300 ? undefined : `HTTP status ${statusCode}`);
    });
    sending.end(body);
  }
}

// ------------------------------------------------------------ OTLP/JSON encoding

const SERVER = 2;
const FAILED = 2;

/** Returns the body of a request to `/v1/traces`. */
export function otlpOf(spans: readonly Span[], nodeId: number): string {
  const resource = {
    "service.name": "gofka",
    "service.instance.id": String(nodeId),
  };
  return JSON.stringify({
    resourceSpans: [
      {
        resource: { attributes: attributesOf(resource) },
        scopeSpans: [{ scope: { name: "gofka" }, spans: spans.map(spanOf) }],
      },
    ],
  });
}

function spanOf(span: Span) {
  const { traceId, spanId, parentId, name, startMs, durationMs, attributes, links, error } = span;
  return {
    ...{ traceId, spanId, name, kind: SERVER },
    ...(parentId !== null && { parentSpanId: parentId }),
    startTimeUnixNano: nanoseconds(startMs),
    endTimeUnixNano: nanoseconds(startMs + durationMs),
    attributes: attributesOf(attributes),
    links: links.map(({ traceId: trace, spanId: id }: SpanContext) => ({
      traceId: trace,
      spanId: id,
    })),
    status: error === null ? {} : { code: FAILED, message: error },
  };
}

/** Returns a string, because the value is too large for a number to hold exactly. */
function nanoseconds(ms: number): string {
  const whole = Math.floor(ms);
  return String(BigInt(whole) * 1_000_000n + BigInt(Math.round((ms - whole) * 1e6)));
}

function attributesOf(attributes: Span["attributes"]) {
  return Object.entries(attributes).map(([key, value]) => ({ key, value: valueOf(value) }));
}

function valueOf(value: string | number | boolean) {
  if (typeof value === "string") return { stringValue: value };
  if (typeof value === "boolean") return { boolValue: value };
  return Number.isSafeInteger(value) ? { intValue: String(value) } : { doubleValue: value };
}

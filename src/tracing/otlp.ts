// Spans in the form that OpenTelemetry's collectors take over HTTP (OTLP/JSON).
//
// Runs on: anywhere (pure).

import type { Span, SpanPlace } from "../runtime/spans.ts";

const SERVER = 2;
const FAILED = 2;

/** The body of one request to `/v1/traces`. */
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
    links: links.map(({ traceId: trace, spanId: id }: SpanPlace) => ({
      traceId: trace,
      spanId: id,
    })),
    status: error === null ? {} : { code: FAILED, message: error },
  };
}

/** More digits than a number has. */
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

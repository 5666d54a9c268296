// Settings for the HTTP endpoint (`gofka.http.*`) and for tracing (`gofka.tracing.*`).

import { withoutBrackets } from "../../protocol/src/base/bootstrap-address.ts";
import type { ConfigReader } from "./config-value.ts";
import type { ListenerSettings } from "./listeners.ts";

export type HttpSettings = {
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
  /** Host names that requests may use. */
  readonly names: readonly string[];
  /** Maximum number of topics with their own metric series. */
  readonly metricsTopicsMax: number;
};

/** Returns null if HTTP is off. */
export function httpSettings(
  reader: ConfigReader,
  listeners: readonly ListenerSettings[],
): HttpSettings | null {
  const port = reader.numberOrNull("gofka.http.port");
  if (port === null) return null;
  const advertised = listeners.flatMap((each) => each.advertised?.host || []);
  const names = new Set([...reader.list("gofka.http.names"), ...advertised]);
  return {
    host: withoutBrackets(reader.string("gofka.http.host")),
    port,
    names: [...names],
    metricsTopicsMax: reader.number("gofka.metrics.topics.max"),
  };
}

export type TracingSettings = {
  /** URL of a collector that accepts OTLP over HTTP. */
  readonly endpoint: string;
  /** Sampling ratio, from 0 to 1, for requests that aren't part of a trace yet. */
  readonly ratio: number;
  /** Extra headers, for collectors that require authentication. */
  readonly headers: readonly (readonly [name: string, value: string])[];
};

/** Returns null if tracing is off. */
export function tracingSettings(reader: ConfigReader): TracingSettings | null {
  const endpoint = reader.stringOrNull("gofka.tracing.endpoint");
  if (endpoint === null || endpoint === "") return null;
  const headers = reader.stringOrNull("gofka.tracing.headers") ?? "";
  return {
    endpoint,
    ratio: reader.number("gofka.tracing.ratio"),
    headers: headersIn(headers) ?? [],
  };
}

export function endpointProblem(text: string): string | undefined {
  if (text === "") return undefined;
  const isHttp = URL.canParse(text) && /^https?:$/.test(new URL(text).protocol);
  return isHttp ? undefined : "String must be a URL such as http://collector:4318";
}

/** Parses `Authorization=Bearer abc,X-Tenant=7`. Returns undefined if it's malformed. */
export function headersIn(text: string): TracingSettings["headers"] | undefined {
  const parts = text.split(",").filter((part) => part.trim() !== "");
  const headers = parts.map((part) => {
    const equals = part.indexOf("=");
    return [part.slice(0, equals).trim(), part.slice(equals + 1).trim()] as const;
  });
  const isRight = headers.every(
    ([name, value]) => /^[\w!#$%&'*+.^`|~-]+$/.test(name) && /^[\t\x20-\x7e]*$/.test(value),
  );
  return isRight ? headers : undefined;
}

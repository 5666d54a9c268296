// Settings for tracing (`gofka.tracing.*`), and checks for settings that hold URLs and headers.

import type { ConfigReader } from "./config-value.ts";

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

/** Returns the check for a setting that holds an HTTP URL. */
export function urlProblem(example: string): (text: string) => string | undefined {
  return (text) => {
    if (text === "") return undefined;
    const isHttp = URL.canParse(text) && /^https?:$/.test(new URL(text).protocol);
    return isHttp ? undefined : `String must be a URL such as ${example}`;
  };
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

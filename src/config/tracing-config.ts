// Where spans of requests are sent, if anywhere: `gofka.tracing.*`.

import type { ConfigReader } from "./config-value.ts";

export type TracingSettings = {
  /** Of a collector that takes OTLP over HTTP. */
  readonly endpoint: string;
  /** Of the requests that are of no trace yet, 0 to 1. */
  readonly ratio: number;
  /** Names and values, for collectors that want a login. */
  readonly headers: readonly (readonly [name: string, value: string])[];
};

/** null: nothing is traced. */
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

/** `Authorization=Bearer abc,X-Tenant=7`; undefined: it is not of that form. */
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

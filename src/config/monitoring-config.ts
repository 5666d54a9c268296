// Settings for the HTTP endpoint (`gofka.http.*`) and for tracing (`gofka.tracing.*`).

import { withoutBrackets } from "../../protocol/src/base/bootstrap-address.ts";
import { isLoopback } from "../base/loopback.ts";
import type { TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import type { ApiSettings } from "./api-config.ts";
import { apiSettings, tlsListenerOf } from "./api-config.ts";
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
  /** Null for plain HTTP. */
  readonly tls: TlsSettings | null;
  /** Null if the REST API and the console are off. */
  readonly api: ApiSettings | null;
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
  const host = withoutBrackets(reader.string("gofka.http.host"));
  const hasApi = reader.value("gofka.http.api") ?? isLoopback(host);
  const tls = tlsListenerOf(reader, listeners)?.security?.tls;
  return {
    host,
    port,
    names: [...names],
    metricsTopicsMax: reader.number("gofka.metrics.topics.max"),
    // Health checks and other logins have no certificate, so the handshake can't require one.
    tls: tls ? { ...tls, clientAuth: tls.clientAuth === "none" ? "none" : "requested" } : null,
    api: hasApi === true ? apiSettings(reader, listeners) : null,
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

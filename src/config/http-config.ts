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

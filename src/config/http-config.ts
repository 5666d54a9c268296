// Where a node answers HTTP, if anywhere: `gofka.http.*`.

import { withoutBrackets } from "../../protocol/src/base/bootstrap-address.ts";
import type { ConfigReader } from "./config-value.ts";
import type { ListenerSettings } from "./listeners.ts";

export type HttpSettings = {
  readonly host: string;
  /** 0: any that is free. */
  readonly port: number;
  /** What the node is called by those who reach it under a name. */
  readonly names: readonly string[];
  /** Topics that have series of their own. */
  readonly metricsTopicsMax: number;
};

/** null: it does not. */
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

// ------------------------------------------------------------------ typed broker values

import { ConfigReader } from "./config-value.ts";
import { brokerKeys } from "./keys.ts";
import type { BrokerLevels } from "./sources.ts";
import { brokerText, isBrokerKeySet } from "./sources.ts";

export function readerOf(levels: BrokerLevels): ConfigReader {
  return new ConfigReader(
    (name) => brokerKeys.get(name),
    (name) => brokerText(levels, name),
  );
}

export function nodeIdOf(reader: ConfigReader, levels: BrokerLevels): number {
  const older = !isBrokerKeySet(levels, "node.id") && isBrokerKeySet(levels, "broker.id");
  return reader.number(older ? "broker.id" : "node.id");
}

export function logDirectories(reader: ConfigReader): readonly string[] {
  const several = reader.list("log.dirs");
  const given = several.length > 0 ? several : reader.list("log.dir");
  const paths = given.map((path) => path.replace(/(?<=.)\/+$/, ""));
  return [...new Set(paths)].filter((path) => path !== "");
}

/** Parses `max.connections.per.ip.overrides`. Returns the limits or an error message. */
export function perIpOverrides(reader: ConfigReader): Readonly<Record<string, number>> | string {
  const limits: [string, number][] = [];
  for (const pair of reader.string("max.connections.per.ip.overrides").split(",")) {
    if (pair.trim() === "") continue;
    const match = /^\s*(?<address>.+?)\s*:\s*(?<count>\d{1,9})\s*$/.exec(pair);
    if (match?.groups === undefined) {
      return `max.connections.per.ip.overrides: ${pair.trim()} is not of the form address:count`;
    }
    limits.push([match.groups["address"] ?? "", Number(match.groups["count"])]);
  }
  return Object.fromEntries(limits);
}

// `gofka start --check`: reports what a start would do. Runs the same validation of settings,
// directories and addresses as a real start, but writes nothing and opens no port.

import { bootstrapAddress } from "../../../protocol/src/base/bootstrap-address.ts";
import { StartRefused } from "../../base/start-refused.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import { brokerKeys } from "../../config/keys.ts";
import { brokerDefinitionOf, classifyBrokerKey } from "../../config/known-keys.ts";
import { brokerSources, brokerText } from "../../config/sources.ts";
import { visible } from "../../config/value-slips.ts";
import { machineName } from "../../net/addresses.ts";
import { listenerWarnings, nodeTlsOf } from "../../start/start-node.ts";
import type { StartArguments } from "../arguments.ts";
import { defaultWorkers } from "../begin.ts";
import type { EffectiveSetting } from "../settings/resolve.ts";
import type { StartSettings } from "../settings/start-settings.ts";
import { addressProblem } from "./addresses.ts";
import { checkDirectories } from "./directories.ts";

type CheckReport = {
  /** Report for stdout. */
  readonly text: string;
  readonly problems: readonly string[];
};

type Address = { readonly host: string; readonly port: number };

export async function checkStart(
  args: StartArguments,
  { resolved, effective }: StartSettings,
): Promise<CheckReport> {
  if ("problems" in resolved) return { text: "", problems: resolved.problems };
  const { settings } = resolved;
  const seen = checkDirectories(settings);
  const addresses = await Promise.all(
    listening(settings).map(({ host, port }) => addressProblem(host, port)),
  );
  const problems = [
    ...seen.problems,
    ...addresses.filter((problem) => problem !== undefined),
    ...(await tlsProblems(settings)),
  ];
  const data = seen.directories.map(
    ({ path, isNew }) => `  ${path}${isNew ? " (would be created)" : ""}`,
  );
  const text = [
    section("Settings", settingsTable(settings, effective, args)),
    section("Listeners", lines(await listenerLines(settings))),
    section("Data directories", lines(data)),
    section("Node", lines([`  ${roleOf(settings)}, ${threadsOf(args)}`])),
    section("Warnings", lines([...resolved.warnings, ...seen.warnings].map((line) => `  ${line}`))),
    problems.length === 0 ? "The node can start.\n" : "",
  ];
  return { text: text.join(""), problems };
}

function section(title: string, text: string): string {
  return text === "" ? "" : `${title}\n${text}\n`;
}

function lines(all: readonly string[]): string {
  return all.map((line) => `${line}\n`).join("");
}

function listening({ listeners, quorum }: BrokerSettings): readonly Address[] {
  return quorum.listen === null ? listeners : [...listeners, quorum.listen];
}

async function listenerLines({ listeners, quorum }: BrokerSettings): Promise<readonly string[]> {
  const isNameless = listeners.some(({ advertised }) => advertised?.host === "");
  const own = isNameless ? await new Promise(machineName) : undefined;
  const forClients = listeners.map(({ name, host, port, advertised, security }) => {
    const guard = security === undefined ? "" : ` with ${security.protocol}`;
    const at = `  ${name} ${bootstrapAddress({ host, port })}${guard}`;
    if (advertised === null) return `${at}; not advertised to clients`;
    const announced = { host: advertised.host || (own?.name ?? ""), port: advertised.port || port };
    return `${at}; advertised to clients as ${bootstrapAddress(announced)}`;
  });
  if (quorum.listen === null) return forClients;
  const { tls } = quorum;
  const how = tls === null ? "" : " with TLS";
  return [...forClients, `  ${bootstrapAddress(quorum.listen)} for the metadata quorum${how}`];
}

function roleOf({ nodeId, quorum }: BrokerSettings): string {
  const others = quorum.voters.filter((voter) => voter.nodeId !== nodeId);
  if (others.length === 0) return `node ${nodeId}`;
  const names = others.map((voter) => `${voter.nodeId} at ${bootstrapAddress(voter)}`);
  return `node ${nodeId} (other voters: ${names.join(", ")})`;
}

function threadsOf({ workers }: StartArguments): string {
  const count = workers ?? defaultWorkers();
  if (count === 0) return "single-threaded";
  return count === 1 ? "one worker thread" : `${count} worker threads`;
}

async function tlsProblems(settings: BrokerSettings): Promise<readonly string[]> {
  try {
    await nodeTlsOf(settings);
    await listenerWarnings(settings);
    return [];
  } catch (error) {
    if (error instanceof StartRefused) return [error.message];
    throw error;
  }
}

// ---------------------------------------------------------------- settings table

type Row = readonly [key: string, value: string, from: string];
type EffectiveSettings = ReadonlyMap<string, EffectiveSetting>;

const HIDDEN = "(hidden)";
const UNSET = "(unset)";
const REMOVED = "(no effect)";
/** Maximum column width, so one long value doesn't push out every row. */
const VALUE_LENGTH = 60;

function settingsTable(
  settings: BrokerSettings,
  effective: EffectiveSettings,
  args: StartArguments,
): string {
  const { staticProperties } = settings;
  const set = Object.entries(staticProperties).map(([key, value]): Row => {
    return [key, shownValue(key, value), sourceOf(key, value, effective, args)];
  });
  const others = [...brokerKeys.values()].filter(
    ({ name, internal }) => !internal && !Object.hasOwn(staticProperties, name),
  );
  if (args.check !== "all") {
    const more = `  ${others.length} more settings use their defaults; --check=all shows them\n`;
    return `${table(sorted(set))}${more}`;
  }
  const defaults = others.map(({ name }): Row => {
    const [source] = brokerSources(settings, name);
    const from = source === undefined || source.name === name ? "default" : `from ${source.name}`;
    return [name, shownValue(name, brokerText(settings, name)), from];
  });
  return table(sorted([...set, ...defaults]));
}

function sorted(rows: readonly Row[]): readonly Row[] {
  return [...rows].sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Hides passwords, and the values of unknown keys, which could be passwords. */
function shownValue(key: string, value: string | null): string {
  if (value === null) return UNSET;
  if (classifyBrokerKey(key).verdict === "removed") return REMOVED;
  const isOpen = brokerDefinitionOf(key) === undefined && !key.startsWith("config.providers");
  if (isOpen || brokerDefinitionOf(key)?.type === "password") return HIDDEN;
  return value === "" ? "(empty)" : visible(value.trim());
}

function sourceOf(
  key: string,
  value: string,
  effective: EffectiveSettings,
  args: StartArguments,
): string {
  const setting = effective.get(key);
  if (setting?.value === value) {
    const { from, written } = setting;
    return written === undefined ? from : `${from}, ${written}`;
  }
  // The value came from --data-dir, --port or their defaults.
  if (key === "log.dirs") return args.dataDirectory === null ? "default" : "--data-dir";
  return setting === undefined ? "--port" : `${setting.from}, with --port`;
}

function table(rows: readonly Row[]): string {
  const width = (at: 0 | 1, max: number): number =>
    Math.min(max, Math.max(0, ...rows.map((row) => row[at].length)));
  const [keys, values] = [width(0, VALUE_LENGTH), width(1, VALUE_LENGTH)];
  return rows
    .map(([key, value, from]) => `  ${key.padEnd(keys)}  ${value.padEnd(values)}  ${from}\n`)
    .join("");
}

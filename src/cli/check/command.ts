// `gofka start --check`: reports what a start would do. Runs the same validation of settings,
// directories and addresses as a real start, but writes nothing and opens no port.

import { StartRefused } from "../../base/start-refused.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import { machineName } from "../../net/machine-name.ts";
import { bootstrapAddress } from "../../../protocol/src/base/bootstrap-address.ts";
import { listenerDoubts, nodeTlsOf } from "../../start/start-node.ts";
import type { StartArguments } from "../arguments.ts";
import type { StartSettings } from "../start-settings.ts";
import { defaultWorkers } from "../threads-ahead.ts";
import { addressProblem } from "./addresses.ts";
import { lookAtDirectories } from "./directories.ts";
import { settingsTable } from "./settings-table.ts";

export type CheckReport = {
  /** Report for stdout. */
  readonly text: string;
  readonly problems: readonly string[];
};

type Address = { readonly host: string; readonly port: number };

export async function checkStart(
  given: StartArguments,
  { resolved, held }: StartSettings,
): Promise<CheckReport> {
  if ("problems" in resolved) return { text: "", problems: resolved.problems };
  const { settings } = resolved;
  const seen = lookAtDirectories(settings);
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
    section("Settings", settingsTable(settings, held, given)),
    section("Listens on", lines(await listenerLines(settings))),
    section("Keeps its data in", lines(data)),
    section("Runs as", lines([`  ${roleOf(settings)}, ${threadsOf(given)}`])),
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
    const told = { host: advertised.host || (own?.name ?? ""), port: advertised.port || port };
    return `${at}; advertised to clients as ${bootstrapAddress(told)}`;
  });
  if (quorum.listen === null) return forClients;
  const { tls } = quorum;
  const how = tls === null ? "" : " with TLS";
  return [
    ...forClients,
    `  ${bootstrapAddress(quorum.listen)} for the controllers of other nodes${how}`,
  ];
}

function roleOf({ nodeId, quorum }: BrokerSettings): string {
  const others = quorum.voters.filter((voter) => voter.nodeId !== nodeId);
  if (others.length === 0) return `node ${nodeId}`;
  const names = others.map((voter) => `${voter.nodeId} at ${bootstrapAddress(voter)}`);
  return `node ${nodeId} (other voters: ${names.join(", ")})`;
}

function threadsOf({ workers }: StartArguments): string {
  const count = workers ?? defaultWorkers();
  if (count === 0) return "on one thread";
  return count === 1 ? "one worker thread" : `${count} worker threads`;
}

async function tlsProblems(settings: BrokerSettings): Promise<readonly string[]> {
  try {
    await nodeTlsOf(settings);
    await listenerDoubts(settings);
    return [];
  } catch (error) {
    if (error instanceof StartRefused) return [error.message];
    throw error;
  }
}

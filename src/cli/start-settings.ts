// Collects the settings of `gofka start` from its file, the environment and the command line, in
// that order.

import { directorySlip } from "../config/value-slips.ts";
import type { StartArguments } from "./arguments.ts";
import { environmentSettings, misspeltVariables, unreadVariables } from "./environment-settings.ts";
import type { Gathered, GivenSetting, ResolvedSettings } from "./given-settings.ts";
import { gather, resolveSettings } from "./given-settings.ts";
import { readSettingsFile } from "./settings-file.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export type StartSettings = {
  readonly resolved: ResolvedSettings;
  /** Each setting with its origin. Empty if the file couldn't be read. */
  readonly held: Gathered["held"];
};

const DATA_DIRECTORY = "./gofka-data";
const DIRECTORY_KEYS = ["log.dirs", "log.dir"];

export function startSettings(given: StartArguments, environment: Environment): StartSettings {
  const file = fileOf(given);
  if ("problems" in file) return { resolved: file, held: new Map() };
  const slip = given.dataDirectory === null ? undefined : directorySlip(given.dataDirectory);
  if (slip !== undefined) {
    return { resolved: { problems: [`--data-dir: ${slip}`] }, held: new Map() };
  }
  const gathered = gather(
    [file.settings, fromEnvironment(given, environment), typed(given)],
    environment,
  );
  const isNamed = DIRECTORY_KEYS.some((key) => gathered.held.has(key));
  const dataDirectory = given.dataDirectory ?? (isNamed ? null : DATA_DIRECTORY);
  const resolved = resolveSettings(gathered, { port: given.port, dataDirectory });
  if ("problems" in resolved) return { resolved, held: gathered.held };
  const warnings = [
    ...file.warnings,
    ...aboutEnvironment(given, environment),
    ...resolved.warnings,
  ];
  return { resolved: { ...resolved, warnings }, held: gathered.held };
}

function fileOf({ propertiesFile }: StartArguments): ReturnType<typeof readSettingsFile> {
  return propertiesFile === null
    ? { settings: [], warnings: [] }
    : readSettingsFile(propertiesFile);
}

function typed({ settings }: StartArguments): readonly GivenSetting[] {
  return settings.map(([key, value]) => ({ key, value, from: "--set", isNamed: false }));
}

function fromEnvironment(
  { readsEnvironment }: StartArguments,
  environment: Environment,
): readonly GivenSetting[] {
  return readsEnvironment ? environmentSettings(environment) : [];
}

function aboutEnvironment(
  { readsEnvironment }: StartArguments,
  environment: Environment,
): readonly string[] {
  if (readsEnvironment) return misspeltVariables(environment);
  const unread = unreadVariables(environment);
  return unread === undefined ? [] : [unread];
}

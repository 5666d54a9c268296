// Collects the settings of `gofka start` from its file, the environment and the command line, in
// that order.

import { unescape } from "../../../protocol/src/properties/server-properties.ts";
import { brokerKeys } from "../../config/keys.ts";
import { brokerDefinitionOf, classifyBrokerKey, nearestKey } from "../../config/known-keys.ts";
import { directorySlip } from "../../config/value-slips.ts";
import type { StartArguments } from "../arguments.ts";
import { readSettingsFile } from "./settings-file.ts";
import type { Gathered, SettingEntry, ResolvedSettings } from "./resolve.ts";
import { gather, resolveSettings } from "./resolve.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export type StartSettings = {
  readonly resolved: ResolvedSettings;
  /** Each setting with its origin. Empty if the file couldn't be read. */
  readonly effective: Gathered["effective"];
};

const DATA_DIRECTORY = "./gofka-data";
const DIRECTORY_KEYS = ["log.dirs", "log.dir"];

export function startSettings(args: StartArguments, environment: Environment): StartSettings {
  const file = fileOf(args);
  if ("problems" in file) return { resolved: file, effective: new Map() };
  const slip = args.dataDirectory === null ? undefined : directorySlip(args.dataDirectory);
  if (slip !== undefined) {
    return { resolved: { problems: [`--data-dir: ${slip}`] }, effective: new Map() };
  }
  const gathered = gather(
    [file.settings, fromEnvironment(args, environment), typed(args)],
    environment,
  );
  const isNamed = DIRECTORY_KEYS.some((key) => gathered.effective.has(key));
  const dataDirectory = args.dataDirectory ?? (isNamed ? null : DATA_DIRECTORY);
  const resolved = resolveSettings(gathered, { port: args.port, dataDirectory });
  if ("problems" in resolved) return { resolved, effective: gathered.effective };
  const warnings = [...file.warnings, ...aboutEnvironment(args, environment), ...resolved.warnings];
  return { resolved: { ...resolved, warnings }, effective: gathered.effective };
}

function fileOf({ propertiesFile }: StartArguments): ReturnType<typeof readSettingsFile> {
  return propertiesFile === null
    ? { settings: [], warnings: [] }
    : readSettingsFile(propertiesFile);
}

function typed({ settings }: StartArguments): readonly SettingEntry[] {
  return settings.map(([key, value]) => ({ key, value, from: "--set", isNamed: false }));
}

function fromEnvironment(
  { readsEnvironment }: StartArguments,
  environment: Environment,
): readonly SettingEntry[] {
  return readsEnvironment ? environmentSettings(environment) : [];
}

function aboutEnvironment(
  { readsEnvironment }: StartArguments,
  environment: Environment,
): readonly string[] {
  if (readsEnvironment) return misspelledVariables(environment);
  const unread = unreadVariables(environment);
  return unread === undefined ? [] : [unread];
}

// ---------------------------------------------------------------- environment
//
// As in Kafka's Docker images (`KafkaDockerWrapper`), `KAFKA_NUM_PARTITIONS=5` is
// `num.partitions=5`, `__` is `_` and `___` is `-`. Bitnami's `KAFKA_CFG_` prefix works too.
// Variables that aren't settings, like KAFKA_HOME, are ignored.

const PREFIX = /^KAFKA_(?:CFG_)?/;
/** The variable that Kafka's images format the data directory with. */
const CLUSTER_ID = "CLUSTER_ID";

/** Returns the setting that a variable maps to, if any. */
export function settingForVariable(variable: string): string | undefined {
  const key = keyOf(variable);
  return key === undefined || classifyBrokerKey(key).verdict === "unknown" ? undefined : key;
}

function keyOf(variable: string): string | undefined {
  if (variable === CLUSTER_ID) return "gofka.cluster.id";
  if (!PREFIX.test(variable)) return undefined;
  const dotted = variable.replace(PREFIX, "").toLowerCase().replaceAll("_", ".");
  return dotted.replaceAll("...", "-").replaceAll("..", "_");
}

function environmentSettings(environment: Environment): readonly SettingEntry[] {
  return Object.entries(environment).flatMap(([variable, value]) => {
    const key = settingForVariable(variable);
    if (key === undefined || value === undefined) return [];
    // The images copy values into a properties file, so escapes like \n in a PEM text must work.
    return [{ key, value: unescape(value) ?? value, from: variable, isNamed: true }];
  });
}

/** Returns a warning for each variable that looks like a misspelled setting. */
function misspelledVariables(environment: Environment): readonly string[] {
  const keys = [...brokerKeys.keys()];
  return Object.keys(environment).flatMap((variable) => {
    const key = settingForVariable(variable) === undefined ? keyOf(variable) : undefined;
    const nearest = key === undefined ? undefined : nearestKey(key, keys);
    return nearest === undefined
      ? []
      : [`${variable} is not a known setting; did you mean ${nearest}?`];
  });
}

/** Returns a warning if the environment has settings but `--env-settings` wasn't passed. */
function unreadVariables(environment: Environment): string | undefined {
  // Kubernetes sets KAFKA_PORT for any service named kafka, so obsolete keys are ignored.
  const names = Object.keys(environment).filter((variable) => {
    const key = variable === CLUSTER_ID ? undefined : keyOf(variable);
    return key !== undefined && brokerDefinitionOf(key) !== undefined;
  });
  const [first, ...others] = names;
  if (first === undefined) return undefined;
  const more = others.length === 0 ? "" : ` and ${others.length} more`;
  return `ignoring ${first}${more} in the environment; add --env-settings to read such variables`;
}

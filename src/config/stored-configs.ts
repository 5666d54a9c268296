// Filters the dynamic broker configs stored in the metadata log. They were valid when they were
// set, but possibly under another release or alongside other settings. A node has to start and keep
// running regardless, so unusable values are skipped and the key's next source applies.

import { parseConfigValue } from "./config-value.ts";
import { contradictions } from "./contradictions.ts";
import type { ConfigDefinition } from "./definition.ts";
import { brokerDefinitionOf, ignoredDefinitionOf } from "./known-keys.ts";
import type { BrokerLevels, Properties } from "./sources.ts";
import { unsupportedSetting } from "./without-effect.ts";

type DynamicLevel = "dynamicProperties" | "dynamicDefaultProperties";

type Stored = { readonly level: DynamicLevel; readonly name: string; readonly value: string };

export type UnusableConfig = Stored & { readonly why: string };

export type UsableConfigs = {
  /** The levels without the unusable values. */
  readonly levels: BrokerLevels;
  readonly unusable: readonly UnusableConfig[];
};

export function usableDynamicConfigs(stored: BrokerLevels): UsableConfigs {
  const sound: Stored[] = [];
  const unusable: UnusableConfig[] = [];
  for (const level of ["dynamicDefaultProperties", "dynamicProperties"] as const) {
    for (const [name, value] of Object.entries(stored[level])) {
      const why = problemAlone(name, value);
      if (why === undefined) sound.push({ level, name, value });
      else unusable.push({ level, name, value, why });
    }
  }
  const { staticProperties } = stored;
  const levels = levelsOf(staticProperties, sound);
  if (sound.length === 0 || contradictions(levels).length === 0) return { levels, unusable };
  const chosen = compatible(staticProperties, sound);
  return { levels: chosen.levels, unusable: [...unusable, ...chosen.unusable] };
}

/** Includes unknown keys, which are stored without effect, as in Kafka. */
export function dynamicDefinitionOf(name: string): ConfigDefinition | undefined {
  return brokerDefinitionOf(name) ?? ignoredDefinitionOf(name);
}

function problemAlone(name: string, value: string): string | undefined {
  const definition = dynamicDefinitionOf(name);
  if (definition === undefined) return "Gofka has no config with this name";
  if (definition.scope === "read-only") return "this config cannot change while a node runs";
  if (startOnlyKeys.has(name)) return "listeners can only be set in a node's startup settings";
  return dynamicValueProblem(name, definition, value);
}

/** Unlike Kafka, Gofka can't open or close listeners at runtime. */
export const startOnlyKeys: ReadonlySet<string> = new Set([
  "listeners",
  "listener.security.protocol.map",
]);

/** Validates a single value on its own. */
export function dynamicValueProblem(
  name: string,
  definition: ConfigDefinition,
  value: string,
): string | undefined {
  const checked = parseConfigValue({ ...definition, name }, value);
  if ("problem" in checked) return checked.problem;
  const unsupported = unsupportedSetting(name, definition, value);
  // Kafka loads these classes immediately, and rejects those it can't load.
  const isRefused = unsupported?.isRefused === true || definition.name === "metric.reporters";
  return isRefused ? unsupported?.line : undefined;
}

function levelsOf(staticProperties: Properties, entries: readonly Stored[]): BrokerLevels {
  const of = (wanted: DynamicLevel): Properties =>
    Object.fromEntries(
      entries.filter(({ level }) => level === wanted).map(({ name, value }) => [name, value]),
    );
  return {
    staticProperties,
    dynamicProperties: of("dynamicProperties"),
    dynamicDefaultProperties: of("dynamicDefaultProperties"),
  };
}

/** Keeps as many entries as are compatible with each other and with the startup settings. */
function compatible(staticProperties: Properties, entries: readonly Stored[]): UsableConfigs {
  const known = new Set(contradictions(levelsOf(staticProperties, [])));
  const newProblem = (chosen: readonly Stored[]): string | undefined =>
    contradictions(levelsOf(staticProperties, chosen)).find((line) => !known.has(line));
  let chosen: readonly Stored[] = [];
  let left = entries;
  // Repeat, because a rejected entry may become valid once a later one is accepted.
  for (let before = Infinity; left.length < before;) {
    before = left.length;
    left = left.filter((entry) => {
      if (newProblem([...chosen, entry]) !== undefined) return true;
      chosen = [...chosen, entry];
      return false;
    });
  }
  const unusable = left.map((entry) => ({ ...entry, why: newProblem([...chosen, entry]) ?? "" }));
  return { levels: levelsOf(staticProperties, chosen), unusable };
}

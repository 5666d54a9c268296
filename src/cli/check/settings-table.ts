// ---------------------------------------------------------------- settings table

import type { BrokerSettings } from "../../config/broker-config.ts";
import { brokerKeys } from "../../config/keys.ts";
import { brokerDefinitionOf, judgeBrokerKey } from "../../config/known-keys.ts";
import { brokerSources, brokerText } from "../../config/sources.ts";
import { visible } from "../../config/value-slips.ts";
import type { HeldSetting } from "../given-settings.ts";
import type { StartArguments } from "../arguments.ts";

type Row = readonly [key: string, value: string, from: string];
type Held = ReadonlyMap<string, HeldSetting>;

const HIDDEN = "(hidden)";
const UNSET = "(unset)";
const REMOVED = "(no effect)";
/** Maximum column width, so one long value doesn't push out every row. */
const VALUE_LENGTH = 60;

export function settingsTable(settings: BrokerSettings, held: Held, given: StartArguments): string {
  const { staticProperties } = settings;
  const set = Object.entries(staticProperties).map(([key, value]): Row => {
    return [key, shownValue(key, value), sourceOf(key, value, held, given)];
  });
  const others = [...brokerKeys.values()].filter(
    ({ name, internal }) => !internal && !Object.hasOwn(staticProperties, name),
  );
  if (given.check !== "all") {
    const more = `  ${others.length} more have their defaults: --check=all shows them\n`;
    return `${table(sorted(set))}${more}`;
  }
  const defaults = others.map(({ name }): Row => {
    const [source] = brokerSources(settings, name);
    const from = source === undefined || source.name === name ? "default" : `by ${source.name}`;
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
  if (judgeBrokerKey(key).verdict === "removed") return REMOVED;
  const isOpen = brokerDefinitionOf(key) === undefined && !key.startsWith("config.providers");
  if (isOpen || brokerDefinitionOf(key)?.type === "password") return HIDDEN;
  return value === "" ? "(empty)" : visible(value.trim());
}

function sourceOf(key: string, value: string, held: Held, given: StartArguments): string {
  const setting = held.get(key);
  if (setting?.value === value) {
    const { from, written } = setting;
    return written === undefined ? from : `${from}, ${written}`;
  }
  // The value came from --data-dir, --port or their defaults.
  if (key === "log.dirs") return given.dataDirectory === null ? "default" : "--data-dir";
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

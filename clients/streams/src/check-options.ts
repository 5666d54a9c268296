// Validates options and durations, because JavaScript callers get no type errors. With a misspelled
// `store`, for example, a store would get a generated name and lose its state when the topology
// changes.

import type { TimeUnit } from "../../../protocol/src/base/time-units.ts";
import { unitsMs } from "../../../protocol/src/base/time-units.ts";
import type { Rule } from "../../node/src/api/given-options.ts";
import {
  aBoolean,
  aFunction,
  aNumberFrom,
  anything,
  aText,
  checkEntry,
  checkGiven,
  INT32_MAX,
  listOf,
  oneOf,
} from "../../node/src/api/given-options.ts";

const aSerde: Rule = {
  wanted: "a serde, such as text or json()",
  fits: (value) =>
    typeof value === "object" && value !== null && "serialize" in value && "deserialize" in value,
};

const aStore: Rule = {
  wanted: "a store definition, such as keyValueStore() returns",
  fits: (value) => typeof value === "object" && value !== null && "open" in value,
};

export const aWholeNumber = (min: number, max: number): Rule => ({
  wanted: `a whole number from ${min} to ${max}`,
  fits: (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
});

/** `anything`: the operator that takes the option validates it. */
const rules = {
  name: aText,
  store: aText,
  isMaterialized: aBoolean,
  key: aSerde,
  value: aSerde,
  timestampOf: aFunction,
  offsetReset: oneOf("earliest", "latest"),
  partitionOf: aFunction,
  partitionCount: aWholeNumber(1, INT32_MAX),
  history: anything,
  grace: anything,
  within: anything,
  before: anything,
  after: anything,
  retention: anything,
  emit: oneOf("update", "close"),
  until: anything,
  maxRecords: aNumberFrom(1),
  maxBytes: aNumberFrom(1),
  whenFull: oneOf("emit", "stop"),
  by: aFunction,
  lookUp: aFunction,
  onLate: aFunction,
  concurrency: anything,
  order: oneOf("key", "partition", "none"),
  timeoutMs: aNumberFrom(0),
  stores: listOf(aStore),
  hasChangelog: aBoolean,
  topics: listOf(aText),
  parents: listOf(aText),
  create: aFunction,
} as const;

type OptionName = keyof typeof rules;

/**
 * `where` names the call for error messages. `key` and `value` are always allowed, since callers
 * often pass both where one would do.
 */
export function checkOptions(where: string, options: unknown, names: readonly OptionName[]): void {
  const all: OptionName[] = ["name", "key", "value", ...names];
  if (names.includes("store")) all.push("isMaterialized");
  checkGiven(where, options, Object.fromEntries(all.map((name) => [name, rules[name]])));
}

/**
 * Checks types, and rejects an unknown name only if it resembles a known one: programs pass one
 * options object to several calls. Returns `options`.
 */
export function checked<T>(where: string, options: T, names: readonly OptionName[] = []): T {
  const all: OptionName[] = ["name", "key", "value", ...names];
  checkEntry(where, options, Object.fromEntries(all.map((name) => [name, rules[name]])));
  return options;
}

/** Checks required serdes. */
export function checkSerdes(where: string, serdes: Readonly<Record<string, unknown>>): void {
  for (const [name, serde] of Object.entries(serdes)) {
    if (!aSerde.fits(serde)) throw new TypeError(`${where}: ${name} must be ${aSerde.wanted}`);
  }
}

export function checkStore(
  kind: string,
  name: unknown,
  options: { readonly key: unknown; readonly value: unknown },
): void {
  if (typeof name !== "string") throw new TypeError(`${kind} takes a name followed by options`);
  const where = `${kind}("${name}")`;
  const { key, value } = checked(where, options, ["hasChangelog"]);
  checkSerdes(where, { key, value });
}

/** Checks the options of a source, which needs both serdes. */
export function checkSource(
  where: string,
  options: { readonly key: unknown; readonly value: unknown },
  names: readonly OptionName[] = [],
): void {
  checkOptions(where, options, ["timestampOf", "offsetReset", ...names]);
  for (const what of ["key", "value"] as const) {
    if (options[what] !== undefined) continue;
    throw new TypeError(`${where} needs a serde to read ${what}s, such as { ${what}: text }`);
  }
}

/**
 * A length of time: a number of milliseconds, or a string such as `"500ms"`, `"30s"`, `"5m"`,
 * `"1h"` or `"7d"`.
 */
export type Duration = number | string;

/** `what` names the value in error messages: "the size of a window". */
export function millisecondsOf(duration: Duration, what: string, leastMs = 0): number {
  const ms = typeof duration === "number" ? duration : parsed(duration);
  if (ms === undefined || !Number.isSafeInteger(ms)) {
    throw new RangeError(
      `${what} is "${duration}": write a number and its unit, such as "30s", "5m", "1h" or "7d", or milliseconds`,
    );
  }
  if (ms >= leastMs) return ms;
  throw new RangeError(`${what} is ${duration} but must be at least ${leastMs} ms`);
}

function parsed(text: string): number | undefined {
  const [, amount, unit] = /^\s*(\d+(?:\.\d+)?)\s*(ms|s|m|h|d)\s*$/.exec(text) ?? [];
  if (amount === undefined) return undefined;
  return Math.round(Number(amount) * unitsMs[unit as TimeUnit]);
}

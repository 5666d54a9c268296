// Validates the arguments that applications pass to the client. JavaScript accepts misspelled
// options and values of any type, which would otherwise be ignored or fail later in a request.

import { editDistance, nearestName } from "../../../../protocol/src/base/nearest-name.ts";

export type Rule = {
  readonly wanted: string;
  readonly fits: (value: unknown) => boolean;
  /** This field and the next two apply only to `checkEntry`. */
  readonly isNeeded?: true;
  /** The value is an array of objects that follow these rules. */
  readonly entries?: Rules;
  /** Marks the name as a common mistake for this other name. */
  readonly means?: string;
};
export type Rules = Readonly<Record<string, Rule>>;

/** Throws a `TypeError` for an unknown option or an invalid value. */
export function checkGiven(where: string, given: unknown, known: Rules): void {
  if (typeof given !== "object" || given === null || Array.isArray(given)) {
    throw new TypeError(`${where} takes an options object`);
  }
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined) continue;
    const rule = Object.hasOwn(known, name) ? known[name] : undefined;
    if (rule === undefined) {
      const nearest = nearestName(name, Object.keys(known));
      const hint = nearest === undefined ? "" : `; did you mean ${nearest}?`;
      throw new TypeError(`${where} has no option ${name}${hint}`);
    }
    if (!rule.fits(value)) throw new TypeError(`${where}: ${name} has to be ${rule.wanted}`);
  }
}

/**
 * Validates a method argument or one of its entries. Applications often pass objects with extra
 * properties, so an unknown name is rejected only if it's a typo for a known name that's missing.
 * `null` is treated as omitted.
 */
export function checkEntry(where: string, given: unknown, known: Rules): void {
  if (typeof given !== "object" || given === null) throw new TypeError(`${where} is not an object`);
  const entry = given as Readonly<Record<string, unknown>>;
  for (const [name, value] of Object.entries(entry)) {
    if (value === undefined || value === null || value === false) continue;
    const meant = slipOf(name, known);
    if (meant === undefined || entry[meant] !== undefined) continue;
    throw new TypeError(`${where} has no ${name}; did you mean ${meant}?`);
  }
  for (const [name, rule] of Object.entries(known)) {
    const value = entry[name];
    if (value === undefined || (value === null && !rule.fits(null))) {
      if (rule.isNeeded) throw new TypeError(`${where} needs ${name}`);
    } else if (!rule.fits(value)) {
      throw new TypeError(`${where}: ${name} has to be ${rule.wanted}`);
    } else if (rule.entries !== undefined) checkEntries(`${where}: ${name}`, value, rule.entries);
  }
}

export function checkEntries(where: string, given: unknown, known: Rules): void {
  if (!Array.isArray(given)) throw new TypeError(`${where} has to be an array`);
  given.forEach((entry, at) => checkEntry(`${where}[${at}]`, entry, known));
}

/** Cache for `slipOf`, which runs for every extra property of every message. */
const slips = new WeakMap<Rules, Map<string, string | undefined>>();
const SLIPS_MAX = 256;

/** Returns the known name that `name` is a typo for, or undefined if it's correct or unrelated. */
export function slipOf(name: string, known: Rules): string | undefined {
  if (Object.hasOwn(known, name)) return known[name]!.means;
  const found = slips.get(known) ?? slips.set(known, new Map()).get(known)!;
  if (!found.has(name)) {
    if (found.size >= SLIPS_MAX) found.clear();
    const near = Object.keys(known).filter((each) => isSlip(name, each));
    const nearest = nearestName(name, near);
    found.set(name, nearest && (known[nearest]!.means ?? nearest));
  }
  return found.get(name);
}

/** In names up to this length, two edits make a different word: `seq` isn't a typo for `key`. */
const SHORT_NAME = 5;

function isSlip(given: string, known: string): boolean {
  const [a, b] = [given.toLowerCase(), known.toLowerCase()];
  const letters = (name: string): string => name.split("").sort().join("");
  const distance = editDistance(a, b);
  return distance <= 1 || (distance === 2 && (b.length > SHORT_NAME || letters(a) === letters(b)));
}

export const needed = (rule: Rule): Rule => ({ ...rule, isNeeded: true });
export const entriesOf = (entries: Rules): Rule => ({ ...anArray, entries });
export const slipFor = (means: string): Rule => ({ ...anything, means });
export const orNull = ({ wanted, fits }: Rule): Rule => ({
  wanted: `${wanted}, or null`,
  fits: (value) => value === null || fits(value),
});

/** Rule for an unsupported option that would be dangerous to ignore. */
export const leftOut = (advice: string): Rule => ({
  wanted: `omitted: ${advice}`,
  fits: (value) => value === false,
});

const ofType = (type: string, wanted: string): Rule => ({
  wanted,
  fits: (value) => typeof value === type,
});

export const aText = ofType("string", "a string");
export const aBoolean = ofType("boolean", "true or false");
/** Also accepts values that coerce to the intended boolean. The string "false" doesn't. */
export const aFlag: Rule = {
  wanted: "true or false",
  fits: (value) =>
    typeof value === "boolean" || [0, 1, "", "1", "true"].includes(value as number | string),
};
export const aFunction = ofType("function", "a function");
export const anObject: Rule = {
  wanted: "an object",
  fits: (value) => typeof value === "object" && value !== null,
};
export const anArray: Rule = { wanted: "an array", fits: Array.isArray };
export const anything: Rule = { wanted: "anything", fits: () => true };

export const aNumberFrom = (min: number): Rule => ({
  wanted: `a number of at least ${min}`,
  fits: (value) => typeof value === "number" && value >= min,
});

export const INT32_MAX = 0x7fff_ffff;

/** Rule for a value sent as an int32. Fractions are dropped before sending. */
export const anInt32From = (min: number): Rule => ({
  wanted: `a number from ${min} to ${INT32_MAX}`,
  fits: (value) => typeof value === "number" && value >= min && value <= INT32_MAX,
});

/** Accepts strings, because partition numbers are often object keys. */
export const aPartition: Rule = {
  wanted: "a non-negative integer",
  fits: (value) => {
    const number = typeof value === "string" && value !== "" ? Number(value) : value;
    return Number.isInteger(number) && (number as number) >= 0 && (number as number) <= INT32_MAX;
  },
};

/** `Number()` alone would accept null, true and "" as offsets. */
export const anOffset: Rule = {
  wanted: "a whole number",
  fits: (value) =>
    (typeof value === "number" || typeof value === "string" || typeof value === "bigint") &&
    value !== "" &&
    Number.isSafeInteger(Number(value)),
};

export const oneOf = (...words: readonly unknown[]): Rule => ({
  wanted: `one of ${words.join(", ")}`,
  fits: (value) => words.includes(value),
});

/** Rule for a list of topics, groups or other names. Accepts a `Set`, but not a single string. */
export const namesOf = (each: Rule): Rule => ({
  wanted: `an array in which each element is ${each.wanted}`,
  fits: (value) => (Array.isArray(value) || value instanceof Set) && [...value].every(each.fits),
});

export const listOf = (each: Rule): Rule => ({
  wanted: `an array in which each element is ${each.wanted}`,
  fits: (value) => Array.isArray(value) && value.every(each.fits),
});

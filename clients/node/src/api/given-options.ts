// Checks what programs pass to the client. JavaScript accepts misspelt options and values of any type; a wrong one
// would otherwise be ignored, or fail later in a request.

import { editDistance, nearestName } from "../../../../protocol/src/base/nearest-name.ts";

export type Rule = {
  readonly wanted: string;
  readonly fits: (value: unknown) => boolean;
  /** This and the next two apply to `checkEntry` only. */
  readonly isNeeded?: true;
  /** The value is an array of objects with these rules. */
  readonly entries?: Rules;
  /** Programs use the name by mistake for this one. */
  readonly means?: string;
};
export type Rules = Readonly<Record<string, Rule>>;

/** Throws a `TypeError` for an unknown option and for a value of the wrong kind. */
export function checkGiven(where: string, given: unknown, known: Rules): void {
  if (typeof given !== "object" || given === null || Array.isArray(given)) {
    throw new TypeError(`${where} takes an object of options`);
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
 * Checks an argument of a method, or one of its entries. Programs pass on objects that have more properties, so an
 * unknown name is rejected only if it's a slip for a known one that is missing. `null` is the same as left out.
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

/** Results of `slipOf`, which is called for each extra property of each message. */
const slips = new WeakMap<Rules, Map<string, string | undefined>>();
const SLIPS_MAX = 256;

/** The known name that was meant; undefined if the name is right, or stands for something else. */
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

/** In names up to this length, two wrong letters make another word: `seq` is no slip for `key`. */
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

/** For an option that the method doesn't have, and that it would be wrong to ignore. */
export const leftOut = (advice: string): Rule => ({
  wanted: `left out: ${advice}`,
  fits: (value) => value === false,
});

const ofType = (type: string, wanted: string): Rule => ({
  wanted,
  fits: (value) => typeof value === type,
});

export const aText = ofType("string", "text");
export const aBoolean = ofType("boolean", "true or false");
/** Also accepts what JavaScript takes for the intended boolean. The text "false" would be true. */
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
  wanted: `a number from ${min} on`,
  fits: (value) => typeof value === "number" && value >= min,
});

export const INT32_MAX = 0x7fff_ffff;

/** For a value that requests carry in 32 bits; the fraction is cut off before. */
export const anInt32From = (min: number): Rule => ({
  wanted: `a number from ${min} to ${INT32_MAX}`,
  fits: (value) => typeof value === "number" && value >= min && value <= INT32_MAX,
});

/** Text is accepted: partitions are often the keys of an object. */
export const aPartition: Rule = {
  wanted: "a whole number from 0 on",
  fits: (value) => {
    const number = typeof value === "string" && value !== "" ? Number(value) : value;
    return Number.isInteger(number) && (number as number) >= 0 && (number as number) <= INT32_MAX;
  },
};

/** `Number()` alone would take null, true and "" for offsets. */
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

/** Topics, groups and the like. A `Set` works too, a single text doesn't. */
export const namesOf = (each: Rule): Rule => ({
  wanted: `an array, each element ${each.wanted}`,
  fits: (value) => (Array.isArray(value) || value instanceof Set) && [...value].every(each.fits),
});

export const listOf = (each: Rule): Rule => ({
  wanted: `an array, each element ${each.wanted}`,
  fits: (value) => Array.isArray(value) && value.every(each.fits),
});

// Evaluates filters. The parser combines these functions into one condition; no code is generated.

import { compareNumbers, isRawNumber } from "../../../protocol/src/base/exact-json.ts";
import type { Part, Subject } from "./subject.ts";
import { CHARACTERS_PER_STEP, headerDecoder } from "./subject.ts";

export type Condition = {
  /** Cheaper conditions run first, which can save parsing the value. */
  readonly cost: number;
  readonly holds: (subject: Subject) => boolean;
};

/** Matches every element of an array, field of an object, or header. */
export const ANY = Symbol("any");
export type Step = string | typeof ANY;

export const numberFields = ["partition", "offset", "timestamp"] as const;
export type Field = {
  readonly name: Part | "headers" | (typeof numberFields)[number];
  readonly steps: readonly Step[];
};

/** A number keeps its text, because a double can't hold every number. */
export type Literal = string | boolean | null | { readonly number: string };

export type Test = {
  readonly fits: (value: unknown, subject: Subject) => boolean;
  /** If set, only a value whose text includes one of these can fit. */
  readonly needles?: readonly string[] | undefined;
};

export type Pattern = { test(text: string): boolean; programSize(): number };

const Cost = { NUMBER: 0, KEY: 1, TEXT: 2, JSON: 3 } as const;
const STEPS_PER_VALUE = 4;
const arrayIndex = /^-?\d+$/;
export const jsonNumber = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d{1,15})?$/;

// ------------------------------------------------------------ conditions

export function joined(operator: "and" | "or", parts: readonly Condition[]): Condition {
  if (parts.length === 1) return parts[0]!;
  const sorted = parts.toSorted((a, b) => a.cost - b.cost);
  const deciding = operator === "or";
  const holds = (subject: Subject): boolean => {
    for (const part of sorted) if (part.holds(subject) === deciding) return deciding;
    return !deciding;
  };
  return { cost: sorted.at(-1)!.cost, holds };
}

export function not({ cost, holds }: Condition): Condition {
  return { cost, holds: (subject) => !holds(subject) };
}

export function search(text: string): Condition {
  const needle = text.toLowerCase();
  const holds = (subject: Subject): boolean =>
    subject.searchable.some((each) => includes(each, needle, subject));
  return { cost: Cost.TEXT, holds };
}

export function exists(field: Field): Condition {
  const isWhole = field.steps.length === 0 && field.name !== "headers";
  return some(field, { fits: (value) => !isWhole || value !== null });
}

/** Holds if at least one of the field's values fits. */
export function some({ name, steps }: Field, test: Test): Condition {
  const { fits } = test;
  if (name === "partition") return { cost: Cost.NUMBER, holds: (it) => fits(it.partition, it) };
  if (name === "offset" || name === "timestamp") {
    return { cost: Cost.NUMBER, holds: (it) => fits(it.record[name], it) };
  }
  if (name === "headers") return someHeader(steps[0] ?? ANY, test);
  if (steps.length === 0) {
    return { cost: name === "key" ? Cost.KEY : Cost.TEXT, holds: (it) => fits(it.text(name), it) };
  }
  const mayFit = prefilter(steps.at(-1)!, test);
  const holds = (subject: Subject): boolean => {
    const text = subject.text(name);
    if (text === null || (!mayFit(text, subject) && !text.includes("\\"))) return false;
    return fitsBelow(subject.json(name), 0, subject);
  };
  const fitsBelow = (value: unknown, depth: number, subject: Subject): boolean => {
    subject.spend(STEPS_PER_VALUE);
    const step = steps[depth];
    if (step === undefined) return fits(value, subject);
    if (typeof value !== "object" || value === null || isRawNumber(value)) return false;
    if (step === ANY) {
      const children: readonly unknown[] = Array.isArray(value) ? value : Object.values(value);
      return children.some((child) => fitsBelow(child, depth + 1, subject));
    }
    const child = childOf(value, step);
    return child !== undefined && fitsBelow(child, depth + 1, subject);
  };
  return { cost: Cost.JSON, holds };
}

/** The text after a field's name: a string, a number, or neither. */
const fieldValue = /\s*:\s*(?:"([^"]*)"|(-?\d[\d.eE+-]*)|)/y;

/**
 * Rules out most records without parsing them. In JSON without a backslash, every name and value
 * appears verbatim, so a value that fits must follow some occurrence of the path's last name. Other
 * occurrences can only cause a needless parse.
 */
function prefilter(last: Step, { fits, needles }: Test): (json: string, it: Subject) => boolean {
  if (last === ANY || arrayIndex.test(last)) {
    return (json, it) => needles?.some((needle) => includes(json, needle, it)) ?? true;
  }
  // Searching is three times slower with the opening quote, because JSON is full of quotes.
  const label = `${last}"`;
  return (json, subject) => {
    // The second pass must see exact numbers.
    if (subject.needsDigits) return true;
    subject.spend(json.length / CHARACTERS_PER_STEP);
    for (let at = json.indexOf(label); at >= 0; at = json.indexOf(label, at + 1)) {
      subject.spend(STEPS_PER_VALUE);
      fieldValue.lastIndex = at + label.length;
      const found = fieldValue.exec(json);
      if (found === null) continue;
      const value = found[2] === undefined ? found[1] : Number(found[2]);
      if (value === undefined || fits(value, subject)) return true;
    }
    return false;
  };
}

function childOf(parent: object, name: string): unknown {
  if (Array.isArray(parent)) return arrayIndex.test(name) ? parent.at(Number(name)) : undefined;
  return Object.hasOwn(parent, name) ? (parent as Record<string, unknown>)[name] : undefined;
}

function someHeader(name: Step, { fits }: Test): Condition {
  const holds = (subject: Subject): boolean =>
    subject.record.headers.some(({ key, value }) => {
      subject.spend(STEPS_PER_VALUE);
      if (name !== ANY && key !== name) return false;
      subject.spend((value?.length ?? 0) / CHARACTERS_PER_STEP);
      return fits(value && headerDecoder.textOf(value), subject);
    });
  return { cost: Cost.KEY, holds };
}

// ------------------------------------------------------------ tests of one value

export function equals(literal: Literal): Test {
  if (literal === null) return { fits: (value) => value === null };
  if (typeof literal === "object") return ordered(literal, (sign) => sign === 0);
  const text = String(literal);
  return { fits: (value, subject) => textOf(value, subject) === text, needles: [text] };
}

export function oneOf(literals: readonly Literal[]): Test {
  const tests = literals.map(equals);
  const hasNeedles = tests.every(({ needles }) => needles !== undefined);
  return {
    fits(value, subject) {
      subject.spend(tests.length);
      return tests.some(({ fits }) => fits(value, subject));
    },
    needles: hasNeedles ? tests.flatMap(({ needles }) => needles!) : undefined,
  };
}

/** `accepts` gets the sign of the value minus the literal, or NaN if they can't be compared. */
export function ordered(
  literal: string | { readonly number: string },
  accepts: (sign: number) => boolean,
): Test {
  if (typeof literal === "string") {
    return {
      fits: (value) =>
        typeof value === "string" && accepts(value === literal ? 0 : value < literal ? -1 : 1),
    };
  }
  const rounded = Number(literal.number);
  const fits: Test["fits"] = (value, subject) => {
    // Rounding preserves order, so only equal doubles need their digits compared.
    if (typeof value === "number" && value !== rounded) return accepts(value < rounded ? -1 : 1);
    const text = textOf(value, subject) ?? "";
    subject.spend(text.length / CHARACTERS_PER_STEP);
    return accepts(compareNumbers(text, literal.number));
  };
  return { fits };
}

export function contains(literal: Literal): Test {
  const element = equals(literal);
  const part = typeof literal === "object" && literal !== null ? literal.number : String(literal);
  const fits: Test["fits"] = (value, subject) => {
    if (Array.isArray(value)) {
      subject.spend(value.length * STEPS_PER_VALUE);
      return value.some((each) => element.fits(each, subject));
    }
    const text = textOf(value, subject);
    return text !== undefined && includes(text, part, subject);
  };
  return { fits, needles: element.needles };
}

export function affix(method: "startsWith" | "endsWith", part: string): Test {
  return {
    fits: (value, subject) => textOf(value, subject)?.[method](part) === true,
    needles: [part],
  };
}

export function matches(pattern: Pattern): Test {
  const size = pattern.programSize();
  const fits: Test["fits"] = (value, subject) => {
    const text = textOf(value, subject);
    if (text === undefined) return false;
    subject.spend((text.length + 1) * size);
    return pattern.test(text);
  };
  return { fits };
}

/** Returns undefined for null, arrays and objects. */
function textOf(value: unknown, subject: Subject): string | undefined {
  if (typeof value === "string") return value;
  if (typeof value === "number") subject.needsDigits = true;
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  return isRawNumber(value) ? value.rawJSON : undefined;
}

function includes(text: string, part: string, subject: Subject): boolean {
  subject.spend(1 + text.length / CHARACTERS_PER_STEP);
  return text.includes(part);
}

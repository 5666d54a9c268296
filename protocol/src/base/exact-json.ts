// JSON without losing digits. `JSON.parse` rounds 9007199254740993 to ...992 and forgets the last digit of 1.10.
// `parseExactJson` keeps the text of such numbers, and `JSON.stringify` prints it again.

/** A number kept as text. `JSON.stringify` prints `rawJSON` verbatim. */
// An interface, because a type alias would be assignable to any record of strings.
export interface RawNumber {
  readonly rawJSON: string;
}

type Reviver = (
  this: object,
  name: string,
  value: unknown,
  context: { readonly source?: string },
) => unknown;

// Available since Node 21 (JSON.parse source text access), but missing from TypeScript's types.
const json = JSON as unknown as {
  readonly rawJSON: (text: string) => RawNumber;
  readonly isRawJSON: (value: unknown) => value is RawNumber;
  readonly parse: (text: string, reviver: Reviver) => unknown;
};

export const rawNumber = json.rawJSON;
export const isRawNumber = json.isRawJSON;

/**
 * Matches any text with a number that `JSON.stringify` would print differently: at least 16 digits,
 * a trailing zero in a fraction, an exponent, six zeros after the point, or -0. False positives are
 * harmless.
 */
const mayLoseDigits =
  /(?:^|[[:,\s])(?:-?\d[\d.]{15}|-?\d+\.\d*0(?!\d)|-?\d+(?:\.\d+)?[eE]|-?0\.0{6}|-0(?!\.))/;

/**
 * Like `JSON.parse`, but calls `keep` for each number that exceeds 2^53 or would be printed
 * differently. By default such a number becomes a `RawNumber`. Throws a SyntaxError for invalid
 * JSON.
 */
export function parseExactJson(
  text: string,
  keep: (source: string, rounded: number, holder: object, name: string) => unknown = rawNumber,
): unknown {
  // A reviver makes parsing several times slower, and few texts need one.
  if (!mayLoseDigits.test(text)) return JSON.parse(text);
  return json.parse(text, function (name, value, { source }) {
    if (typeof value !== "number" || source === undefined) return value;
    const isExact = Math.abs(value) <= Number.MAX_SAFE_INTEGER && String(value) === source;
    return isExact ? value : keep(source, value, this, name);
  });
}

/** Compares two JSON numbers exactly, at any precision: 1.10 equals 1.1 and 11e-1. */
export function isSameNumber(a: string, b: string): boolean {
  return compareNumbers(a, b) === 0;
}

/** Returns the sign of `a - b` at any precision, or NaN if a text isn't a JSON number. */
export function compareNumbers(a: string, b: string): number {
  const [first, second] = [decimalOf(a), decimalOf(b)];
  if (first === undefined || second === undefined) return NaN;
  if (first.sign !== second.sign) return Math.sign(first.sign - second.sign);
  const [left, right] =
    first.point === second.point ? [first.digits, second.digits] : [first.point, second.point];
  return left === right ? 0 : left < right ? -first.sign : first.sign;
}

/** The number `sign * 0.digits * 10 ** point`. The digits have no leading or trailing zeros. */
export type Decimal = { readonly sign: number; readonly digits: string; readonly point: number };

/** Returns undefined if the text isn't a JSON number. */
export function decimalOf(text: string): Decimal | undefined {
  const parts = /^(-?)(0|[1-9]\d*)(?:\.(\d+))?(?:[eE]([+-]?\d{1,15}))?$/.exec(text);
  if (parts === null) return undefined;
  const [, minus = "", whole = "", fraction = "", exponent = "0"] = parts;
  const digits = (whole + fraction).replace(/^0+/, "");
  if (digits === "") return { sign: 0, digits, point: 0 };
  // A regular expression for trailing zeros would take quadratic time.
  let end = digits.length;
  while (digits[end - 1] === "0") end--;
  const point = Number(exponent) + digits.length - fraction.length;
  return { sign: minus === "" ? 1 : -1, digits: digits.slice(0, end), point };
}

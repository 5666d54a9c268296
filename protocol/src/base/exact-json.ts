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
  const [first, second] = [normalForm(a), normalForm(b)];
  return first !== undefined && first === second;
}

/** Returns the sign, significant digits and exponent, or undefined if the text isn't a number. */
function normalForm(text: string): string | undefined {
  const parts = /^(-?)(0|[1-9]\d*)(?:\.(\d+))?(?:[eE]([+-]?\d{1,15}))?$/.exec(text);
  if (parts === null) return undefined;
  const [, sign = "", whole = "", fraction = "", exponent = "0"] = parts;
  const digits = (whole + fraction).replace(/^0+/, "");
  const significant = digits.replace(/0+$/, "");
  if (significant === "") return "0";
  const zeros = digits.length - significant.length;
  return `${sign}${significant}e${Number(exponent) - fraction.length + zeros}`;
}

// The functions that examples refer to by name, such as `upper`, `part=0` and `startsWith=x`.

/** Has the name that the recordings contain. */
class IllegalStateException extends Error {
  override readonly name = "java.lang.IllegalStateException";
}

type Text = string | null;
type Row = { readonly key: unknown; readonly value: unknown };

/** Counts are numbers in the driver, but these functions treat them as text. */
function textOf(value: unknown): Text {
  if (value === null) return null;
  return typeof value === "string" ? value : JSON.stringify(value);
}

export function functionNamed(name: string): (row: Row) => Text {
  const [verb, ...rest] = name.split("=");
  const word = rest.join("=");
  switch (verb) {
    case "key":
      return ({ key }) => textOf(key);
    case "value":
      return ({ value }) => textOf(value);
    case "null":
      return () => null;
    case "upper":
      return ({ value }) => textOf(value)?.toUpperCase() ?? null;
    case "const":
      return () => word;
    case "part":
      return ({ value }) => (textOf(value) ?? "").split(":")[Number(word)] || null;
    case "failOn":
      return ({ value }) => {
        if (value === word) throw new IllegalStateException("bad value");
        return textOf(value);
      };
    default:
      throw new RangeError(`there is no function ${name}`);
  }
}

export function testNamed(name: string): (row: Row) => boolean {
  const [verb, word = ""] = name.split("=");
  switch (verb) {
    case "startsWith":
      return ({ value }) => textOf(value)?.startsWith(word) ?? false;
    case "atLeast":
      return ({ value }) => value !== null && Number(value) >= Number(word);
    case "notNull":
      return ({ value }) => value !== null;
    default:
      throw new RangeError(`there is no test ${name}`);
  }
}

export function reducerNamed(name: string): (a: unknown, b: unknown) => Text {
  switch (name) {
    case "append":
      return (a, b) => `${textOf(a)}${textOf(b)}`;
    case "cut":
      return (a, b) => textOf(a)?.replace(textOf(b) ?? "", () => "") || null;
    case "last":
      return (_, b) => textOf(b);
    case "nullOnX":
      return (a, b) => (b === "x" ? null : `${textOf(a)}${textOf(b)}`);
    default:
      throw new RangeError(`there is no reducer ${name}`);
  }
}

export function joined(left: unknown, right: unknown): string {
  return `${textOf(left)}+${textOf(right)}`;
}

// Test values for a config key: at and beyond the bounds of the key and its related keys, wrong
// types, empty, and far too long.

import type { ConfigDefinition } from "../../src/config/definition.ts";
import { brokerKeyOf, brokerKeys, topicKeys } from "../../src/config/keys.ts";

const numbers = [
  ...["", "abc", "1.5", "-9223372036854775809", "-9223372036854775808", "-2147483649"],
  ...["-2147483648", "-3", "-2", "-1", "0", "1", "2", "3", "5", "20", "1000", "65536"],
  ...["2147483647", "2147483648", "9223372036854775807", "9223372036854775808"],
];

const valuesByType: Readonly<Record<ConfigDefinition["type"], readonly string[]>> = {
  boolean: ["", "true", " FALSE ", "yes", "1"],
  short: [...numbers, "32767", "32768"],
  int: numbers,
  long: numbers,
  double: ["", "abc", "NaN", "-1", "-0.1", "0", "0.5", "1", "1.1", "1e400", "2d"],
  string: ["", "abc", "1", "a:b"],
  list: ["", "abc", ",", "a,,b", "*", "1"],
  class: ["", "no.such.Class"],
  password: ["", "x"],
};

export function valuesFor(definition: ConfigDefinition): readonly string[] {
  const related = [definition, ...counterparts(definition.name)];
  const edges = related.flatMap(({ bounds: { atLeast, atMost } }) =>
    [atLeast, atMost].flatMap((edge) => (edge === undefined ? [] : [edge - 1, edge, edge + 1])),
  );
  const isNumber = ["short", "int", "long"].includes(definition.type);
  const options = related.flatMap(({ bounds }) => bounds.oneOf ?? []);
  const twice = definition.type === "list" && options.length > 1 ? [options.join(", ")] : [];
  return [
    ...new Set([
      ...valuesByType[definition.type],
      ...(isNumber ? edges.map(String) : []),
      ...options,
      ...options.slice(0, 1).map((option) => option.toLowerCase()),
      ...twice,
    ]),
  ];
}

/** The matching broker key of a topic key, or the matching topic keys of a broker key. */
function counterparts(name: string): readonly ConfigDefinition[] {
  const own = brokerKeys.get(brokerKeyOf(name) ?? "");
  const topics = [...topicKeys.values()].filter((key) => brokerKeyOf(key.name) === name);
  return own === undefined ? topics : [own, ...topics];
}

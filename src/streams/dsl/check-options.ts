// Programs in JavaScript are told of an option that is misspelt: a store that silently got another name than was meant
// would be missed after the next change.
//
// Lives on: anywhere (pure).

import type { Rule } from "../../client/api/given-options.ts";
import {
  aBoolean,
  aFunction,
  aNumberFrom,
  aText,
  anything,
  checkGiven,
  oneOf,
} from "../../client/api/given-options.ts";

const aSerde: Rule = {
  wanted: "what writes and reads it, such as text or json()",
  fits: (value) =>
    typeof value === "object" && value !== null && "serialize" in value && "deserialize" in value,
};

/** `anything`: whoever uses it looks at it more closely. */
const rules = {
  name: aText,
  store: aText,
  isMaterialized: aBoolean,
  key: aSerde,
  value: aSerde,
  timestampOf: aFunction,
  offsetReset: oneOf("earliest", "latest"),
  partitionOf: aFunction,
  partitionCount: aNumberFrom(1),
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
} as const;

export type OptionName = keyof typeof rules;

/** `where`: which call took them. A pair of `key` and `value` is often passed where one of them would do. */
export function checkOptions(where: string, options: unknown, names: readonly OptionName[]): void {
  const all: OptionName[] = ["name", "key", "value", ...names];
  if (names.includes("store")) all.push("isMaterialized");
  checkGiven(where, options, Object.fromEntries(all.map((name) => [name, rules[name]])));
}

/** For those who read a topic: without these nothing can be read. */
export function checkSource(
  where: string,
  options: { readonly key: unknown; readonly value: unknown },
  names: readonly OptionName[] = [],
): void {
  checkOptions(where, options, ["timestampOf", "offsetReset", ...names]);
  for (const what of ["key", "value"] as const) {
    if (options[what] !== undefined) continue;
    throw new TypeError(`${where} has to read ${what}s: say how, as { ${what}: text }`);
  }
}

// Describes the arguments, options, environment variables and output fields of a version's
// commands.

import { join } from "node:path";
import type * as GivenModule from "../../src/cli/frame/given.ts";
import type { Fields, OptionSpec } from "../../src/cli/frame/verb.ts";
import type * as Nouns from "../../src/cli/nouns.ts";

/** Returns lines for offers.ts. `root` is that version's checkout. */
export async function describeVerbs(root: string): Promise<string> {
  const load = async (file: string): Promise<unknown> => await import(join(root, "src/cli", file));
  const { nouns, singles } = (await load("nouns.ts")) as typeof Nouns;
  const given = (await load("frame/given.ts")) as typeof GivenModule;
  const loaders = [
    ...Object.entries(singles).map(([name, { load: loadVerb }]) => [name, loadVerb] as const),
    ...Object.entries(nouns).flatMap(([noun, { verbs }]) =>
      Object.entries(verbs).map(([name, loadVerb]) => [`${noun} ${name}`, loadVerb] as const),
    ),
  ];
  const commands = loaders.map(async ([name, loadVerb]) => {
    const { command } = await loadVerb();
    const options = Object.entries<OptionSpec>(given.optionsOf(command));
    return {
      name: `gofka ${name}`,
      kind: "command",
      wordCounts: wordCounts(command.takes),
      options: options.flatMap(([option, spec]) => [
        ...formsOf(option, spec),
        ...formsOf(given.variableOf(command, option), spec),
        ...Object.entries(given.shortNames).flatMap(([short, long]) =>
          long === option ? [short] : [],
        ),
      ]),
      gives: fieldsIn(command.gives ?? {}, ""),
    };
  });
  return (await Promise.all(commands)).map((each) => `${JSON.stringify(each)}\n`).join("");
}

/** Returns the accepted argument counts. For a variadic command, it returns the first few. */
function wordCounts(takes = ""): readonly number[] {
  const words = takes.split(" ").filter(Boolean);
  const min = words.filter((word) => !word.startsWith("[")).length;
  const max = words.length + (takes.includes("...") ? 2 : 0);
  return Array.from({ length: max - min + 1 }, (_, at) => min + at);
}

/** `--topic VALUE ...` marks a repeatable option. */
function formsOf(
  name: string | undefined,
  { value, among = [], isMany }: OptionSpec,
): readonly string[] {
  if (name === undefined) return [];
  const form = `${name}${value === undefined ? "" : " VALUE"}`;
  return [
    form,
    ...(isMany === true ? [`${form} ...`] : []),
    ...among.map((each) => `${name} ${each}`),
  ];
}

function fieldsIn(fields: Fields, path: string): readonly string[] {
  return Object.entries(fields).flatMap(([name, field]) => {
    const inner = typeof field === "string" ? undefined : field.of;
    return [path + name, ...fieldsIn(inner ?? {}, `${path}${name}.`)];
  });
}

// Generates the reference parts of docs/COMMAND-LINE.md from the commands' declarations.

import type { Load } from "../src/cli/nouns.ts";
import { nouns, singles } from "../src/cli/nouns.ts";
import { exitCodes } from "../src/cli/frame/errors.ts";
import {
  clusterOptions,
  formatOption,
  optionText,
  variables,
  yesOption,
} from "../src/cli/frame/given.ts";
import type { Fields, OptionSpec, Verb } from "../src/cli/frame/verb.ts";
import { fieldOf } from "../src/cli/frame/verb.ts";

/** Escapes the characters that would end a table cell or start emphasis in Markdown. */
const cell = (text: string): string => text.replaceAll("|", "\\|").replaceAll("*", "\\*");

function optionLines(options: Readonly<Record<string, OptionSpec>>): string {
  const rows = Object.entries(options).map(([name, { description, value, among, isMany }]) => {
    const typed = value === undefined ? name : `${name} ${value}`;
    const only = among === undefined ? "" : `; one of: ${among.join(", ")}`;
    return `| \`${typed.replaceAll("|", "\\|")}\` | ${cell(description + only)}${isMany === true ? " (repeatable)" : ""} |`;
  });
  return rows.length === 0 ? "" : `\n| option | description |\n| --- | --- |\n${rows.join("\n")}\n`;
}

function fieldsText(fields: Fields): string {
  const texts = Object.entries(fields).map(([name, field]) => {
    const { description, of } = fieldOf(field);
    const inner = of === undefined ? "" : ` (each: ${fieldsText(of)})`;
    return `\`${name}\` ${cell(description)}${inner}`;
  });
  return texts.join(" · ");
}

function confirmationText(confirms: true | string): string {
  return confirms === true
    ? " Asks for confirmation unless you pass `--yes`."
    : ` With \`${confirms}\`, asks for confirmation unless you pass \`--yes\`.`;
}

function commandText(called: string, command: Verb): string {
  const {
    description,
    takes = "",
    options = {},
    gives,
    isOne,
    confirms,
    details,
    examples = [],
  } = command;
  const output =
    gives === undefined
      ? ""
      : `\nOutput fields (${isOne === true ? "one object" : "a list"}): ${fieldsText(gives)}.\n`;
  const asks = confirms === undefined ? "" : confirmationText(confirms);
  const lines = examples.map((each) => `gofka ${each}\n`).join("");
  return [
    `#### \`${`${called} ${takes}`.trim()}\`\n`,
    `${description.charAt(0).toUpperCase()}${cell(description.slice(1))}.${asks}\n`,
    details === undefined || details.includes("\n  ") ? "" : `${cell(details.trim())}\n`,
    optionLines(options).trimStart(),
    output.trimStart(),
    lines === "" ? "" : `\`\`\`sh\n${lines}\`\`\`\n`,
  ]
    .filter((part) => part !== "")
    .join("\n");
}

async function allCommands(): Promise<string> {
  const parts: string[] = [];
  const add = async (called: string, load: Load): Promise<void> => {
    parts.push(commandText(called, (await load()).command));
  };
  for (const [noun, { description, verbs }] of Object.entries(nouns)) {
    parts.push(
      `### gofka ${noun}\n\n${description.charAt(0).toUpperCase()}${description.slice(1)}.\n`,
    );
    for (const [verb, load] of Object.entries(verbs)) await add(`gofka ${noun} ${verb}`, load);
  }
  parts.push("### Other commands\n");
  for (const [name, { load }] of Object.entries(singles)) await add(`gofka ${name}`, load);
  return parts.join("\n").trimEnd();
}

function commonOptions(): string {
  const options: Readonly<Record<string, OptionSpec>> = {
    ...clusterOptions,
    ...formatOption,
    ...yesOption,
  };
  const rows = Object.entries(options).map(([name, spec]) => {
    const { description, among } = spec;
    const variable = variables[name];
    const only = among === undefined ? "" : `; one of: ${among.join(", ")}`;
    const typed = optionText(name, spec);
    return `| \`${typed}\` | ${variable === undefined ? "" : `\`${variable}\``} | ${cell(description + only)} |`;
  });
  return `| option | variable | description |\n| --- | --- | --- |\n${rows.join("\n")}`;
}

function exitCodeTable(): string {
  const rows = exitCodes.map(([code, description]) => `| ${code} | ${description} |`);
  return `| code | meaning |\n| --- | --- |\n${rows.join("\n")}`;
}

const commands = await allCommands();

export const commandReference: Readonly<Record<string, () => string>> = {
  "common-options": commonOptions,
  "exit-codes": exitCodeTable,
  commands: () => commands,
};

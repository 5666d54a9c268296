// The generated parts of docs/COMMAND-LINE.md: every command with what it takes and gives, as it declares it.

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

/** A pipe would end a cell, and an asterisk may begin something. */
const cell = (text: string): string => text.replaceAll("|", "\\|").replaceAll("*", "\\*");

function optionLines(options: Readonly<Record<string, OptionSpec>>): string {
  const rows = Object.entries(options).map(([name, { description, value, among, isMany }]) => {
    const typed = value === undefined ? name : `${name} ${value}`;
    const only = among === undefined ? "" : `: ${among.join(", ")}`;
    return `| \`${typed.replaceAll("|", "\\|")}\` | ${cell(description + only)}${isMany === true ? "; many times" : ""} |`;
  });
  return rows.length === 0 ? "" : `\n| option | |\n| --- | --- |\n${rows.join("\n")}\n`;
}

function fieldsText(fields: Fields): string {
  const texts = Object.entries(fields).map(([name, field]) => {
    const { description, of } = fieldOf(field);
    const inner = of === undefined ? "" : ` (each: ${fieldsText(of)})`;
    return `\`${name}\` ${cell(description)}${inner}`;
  });
  return texts.join(" · ");
}

function asksText(confirms: true | string): string {
  return confirms === true
    ? " Asks first, or needs `--yes`."
    : ` With \`${confirms}\` it asks first, or needs \`--yes\`.`;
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
      : `\nGives ${isOne === true ? "one" : "a list"} of ${fieldsText(gives)}.\n`;
  const asks = confirms === undefined ? "" : asksText(confirms);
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
  parts.push("### Commands of one word\n");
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
    const only = among === undefined ? "" : `: ${among.join(", ")}`;
    const typed = optionText(name, spec);
    return `| \`${typed}\` | ${variable === undefined ? "" : `\`${variable}\``} | ${cell(description + only)} |`;
  });
  return `| option | variable | |\n| --- | --- | --- |\n${rows.join("\n")}`;
}

function exitCodeTable(): string {
  const rows = exitCodes.map(([code, description]) => `| ${code} | ${description} |`);
  return `| code | |\n| --- | --- |\n${rows.join("\n")}`;
}

const commands = await allCommands();

export const commandReference: Readonly<Record<string, () => string>> = {
  "common-options": commonOptions,
  "exit-codes": exitCodeTable,
  commands: () => commands,
};

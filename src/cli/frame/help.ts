// Generates help pages from the commands' declarations.

import type { Noun } from "../nouns.ts";
import { nouns, others, singles } from "../nouns.ts";
import { exitCodes } from "./errors.ts";
import { optionsOf, optionText, variableOf } from "./given.ts";
import { wrapped } from "./text.ts";
import type { OptionSpec, Verb } from "./verb.ts";
import { fieldOf } from "./verb.ts";

const NAME_COLUMNS = 14;
const LINE_COLUMNS = 100;

/** Returns the most specific help page that matches the arguments. */
export async function helpFor(words: readonly string[]): Promise<string> {
  const [first = "", second = ""] = words;
  const single = Object.hasOwn(singles, first) ? singles[first] : undefined;
  if (single !== undefined) return pageOf(`gofka ${first}`, (await single.load()).command);
  const noun = Object.hasOwn(nouns, first) ? nouns[first] : undefined;
  if (noun === undefined) return overview();
  const load = Object.hasOwn(noun.verbs, second) ? noun.verbs[second] : undefined;
  if (load !== undefined) return pageOf(`gofka ${first} ${second}`, (await load()).command);
  return await nounPage(first, noun);
}

export function overview(): string {
  const lines = (table: Readonly<Record<string, string>>): string =>
    Object.entries(table)
      .map(([name, description]) => `${line(name, description)}\n`)
      .join("");
  const summaries = (table: Readonly<Record<string, { readonly description: string }>>) =>
    lines(
      Object.fromEntries(
        Object.entries(table).map(([name, { description }]) => [name, description]),
      ),
    );
  return `Usage: gofka COMMAND ...

Run a Gofka node, or manage any Kafka-compatible cluster.

Commands:
${lines(others)}
${summaries(nouns)}${summaries(singles)}
Examples:
  gofka start
  gofka topics create orders

Commands connect to 127.0.0.1:9092 unless you set --bootstrap-server (-b) or GOFKA_BOOTSTRAP_SERVER,
or use a profile.
Run 'gofka COMMAND --help' (-h) for details, or 'gofka --version' (-v) for the version.
`;
}

async function nounPage(noun: string, { verbs, own }: Noun): Promise<string> {
  const loaded = await Promise.all(
    Object.entries(verbs).map(async ([name, load]) => [name, (await load()).command] as const),
  );
  const lines = loaded.map(([name, { description, takes = "" }]) => {
    return `${line(`${name} ${takes}`.trim(), description, 30)}\n`;
  });
  const standalone = own === undefined ? "" : `\n${await own.page()}`;
  return `Usage: gofka ${noun} COMMAND ...\n\nCommands:\n${lines.join("")}\nRun 'gofka ${noun} COMMAND --help' for details.\n${standalone}`;
}

export function pageOf(called: string, command: Verb): string {
  const { takes = "", description, details, examples = [], gives } = command;
  const options = Object.entries(optionsOf(command) as Readonly<Record<string, OptionSpec>>);
  const usage = [called, takes, options.length > 0 ? "[options]" : ""].filter(
    (each) => each !== "",
  );
  const parts = [`Usage: ${usage.join(" ")}\n`, `${sentence(description)}\n`];
  if (details !== undefined) parts.push(...details.trim().split("\n\n").map(paragraph));
  if (options.length > 0) {
    const lines = options.map(([name, spec]) => optionLine(name, spec, variableOf(command, name)));
    parts.push(`Options:\n${lines.join("\n")}\n`);
  }
  if (gives !== undefined) {
    const fields = Object.entries(gives).map(([name, field]) =>
      line(name, fieldOf(field).description, 20),
    );
    parts.push(`Output fields:\n${fields.join("\n")}\n`);
  }
  if (examples.length > 0) {
    parts.push(`Examples:\n${examples.map((each) => `  gofka ${each}\n`).join("")}`);
  }
  const codes = exitCodes.map(([code, meaning]) => line(String(code), meaning, 3));
  parts.push(`Exit codes:\n${codes.join("\n")}\n`);
  return parts.join("\n");
}

/** Wraps a paragraph, unless it is indented like a code block. */
function paragraph(text: string): string {
  return text.startsWith(" ") ? `${text}\n` : wrapped(text.replace(/\s+/g, " "), "", LINE_COLUMNS);
}

function sentence(description: string): string {
  return `${description.charAt(0).toUpperCase()}${description.slice(1)}.`;
}

function optionLine(name: string, spec: OptionSpec, variable: string | undefined): string {
  const { description, among, isMany } = spec;
  const notes = [
    among === undefined ? "" : `; one of: ${among.join(", ")}`,
    isMany === true ? " (repeatable)" : "",
    variable === undefined ? "" : ` [$${variable}]`,
  ];
  return line(optionText(name, spec), description + notes.join(""), 30);
}

function line(name: string, description: string, column = NAME_COLUMNS): string {
  const head = `  ${name}`;
  const indent = " ".repeat(column + 2);
  const text = wrapped(description.replace(/\s+/g, " "), indent, LINE_COLUMNS).trimEnd();
  if (head.length + 1 > indent.length) return `${head}\n${text}`;
  return head.padEnd(indent.length) + text.slice(indent.length);
}

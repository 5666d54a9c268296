// Generates the `gofka/client` reference from the source: each export with its doc comment and its
// options or methods.

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const root = join(import.meta.dirname, "..");
const entry = "clients/node/src/index.ts";

type Member = { readonly signature: string; readonly comment: string };
type Export = {
  readonly name: string;
  readonly kind: "class" | "type" | "interface" | "const" | "function";
  readonly comment: string;
  readonly text: string;
  readonly members: readonly Member[];
};

const plain = (comment = ""): string =>
  comment
    .replaceAll(/^\s*\*? ?/gm, "")
    .replaceAll(/\s+/g, " ")
    .trim();

/** Maps each exported name to the file that declares it. */
function exportsOf(file: string): ReadonlyMap<string, string> {
  const text = readFileSync(join(root, file), "utf8");
  const found = new Map<string, string>();
  for (const [, name] of text.matchAll(/^export (?:class|function|type) (\w+)/gm)) {
    found.set(name!, file);
  }
  for (const [, names, from] of text.matchAll(/^export (?:type )?\{([^}]*)\} from "([^"]+)"/gm)) {
    for (const name of names!.split(",")) {
      if (name.trim() !== "") found.set(name.trim(), join(dirname(file), from!));
    }
  }
  return found;
}

function readExport(name: string, file: string): Export {
  const lines = readFileSync(join(root, file), "utf8").split("\n");
  const head = new RegExp(
    String.raw`^export (?:abstract )?(class|type|interface|const|function) ${name}\b`,
  );
  const at = lines.findIndex((line) => head.test(line));
  if (at < 0) throw new Error(`can't find a declaration of ${name} in ${file}`);
  const kind = head.exec(lines[at]!)![1] as Export["kind"];
  const text = lines.slice(at, endOf(lines, at)).join("\n");
  const hasMembers = /^export (?:class|type \w+(?:<.*>)? = (?:\w+ & )?\{$)/m.test(text);
  const own = hasMembers ? membersOf(text.split("\n")) : [];
  const members = [...inherited(text, lines, file), ...own];
  return { name, kind, comment: commentBefore(lines, at), text, members };
}

/** Returns the members inherited from a base class in this project. */
function inherited(text: string, lines: readonly string[], file: string): readonly Member[] {
  const [, parent] = /^export class \w+ extends (\w+)/.exec(text) ?? [];
  if (parent === undefined) return [];
  const imported = new RegExp(String.raw`^import \{[^}]*\b${parent}\b[^}]*\} from "([^"]+)"`);
  const from = lines.map((line) => imported.exec(line)?.[1]).find((each) => each !== undefined);
  return from === undefined ? [] : readExport(parent, join(dirname(file), from)).members;
}

/** Returns the index of the line after the statement that starts at `from`. */
function endOf(lines: readonly string[], from: number): number {
  let depth = 0;
  for (let at = from; at < lines.length; at++) {
    const line = lines[at]!.replace(/\/\*\*.*?\*\/|^\s*\*.*|\/\/ .*|`[^`]*`|"[^"]*"/g, "");
    depth += (line.match(/[{([]/g) ?? []).length - (line.match(/[})\]]/g) ?? []).length;
    if (depth <= 0 && /[;}]$/.test(line)) return at + 1;
  }
  return lines.length;
}

function commentBefore(lines: readonly string[], at: number): string {
  if (!lines[at - 1]?.endsWith("*/")) return "";
  let from = at - 1;
  while (!lines[from]!.includes("/**")) from--;
  const text = lines.slice(from, at).join("\n");
  return text.includes("@internal") ? "@internal" : plain(text.replace(/^\s*\/\*\*|\*\/$/g, ""));
}

const notForPrograms = /^\*?(?:#|private |constructor|static |override )/;

function membersOf(lines: readonly string[]): readonly Member[] {
  const members: Member[] = [];
  for (let at = 1; at < lines.length; at++) {
    if (!/^ {2}[\w#[*"]/.test(lines[at]!)) continue;
    const comment = commentBefore(lines, at);
    const signature = signatureAt(lines, at);
    at = endOf(lines, at) - 1;
    const isKnown = members.some((each) => nameOf(each.signature) === nameOf(signature));
    // Skip the implementation signature of an overload, which has no comment.
    if (comment === "@internal" || notForPrograms.test(signature)) continue;
    if (comment !== "" || !isKnown) members.push({ comment, signature });
  }
  return members;
}

const nameOf = (signature: string): string | undefined => /^[\w.[\]]+/.exec(signature)?.[0];

/** Returns a member's signature without its body or initializer. */
function signatureAt(lines: readonly string[], from: number): string {
  let depth = 0;
  let text = "";
  for (let at = from; at < lines.length; at++) {
    const line = lines[at]!.trim();
    text += ` ${line}`;
    depth += (line.match(/[([]|<\{/g) ?? []).length - (line.match(/[)\]]|\}>/g) ?? []).length;
    if (depth === 0 && /(?:\) \{|> \{|[\])\w] \{|;)$/.test(line)) break;
  }
  return text
    .replace(/(?<=\)(?:: .*)?) \{$|;$/, "")
    .replace(/^([^(]*?) = .*$/, "$1")
    .replaceAll(/\b(?:readonly|async) /g, "")
    .replaceAll(/\s+/g, " ")
    .replaceAll(/([([]) |,? (?=[)\]])/g, "$1")
    .trim()
    .replace(/^\*/, "");
}

const code = (text: string): string => `\`${text.replaceAll("|", "\\|")}\``;

function section({ name, kind, comment, text, members }: Export): string {
  const lines = [`### ${name}`];
  if (comment !== "") lines.push(comment);
  if (members.length > 0) {
    const rows = members.map((each) => `| ${code(each.signature)} | ${each.comment} |`);
    lines.push(["| | |", "| --- | --- |", ...rows].join("\n"));
  } else if (kind !== "class") {
    const shown = kind === "function" ? text.slice(0, text.indexOf(" {\n")) : text;
    lines.push(`\`\`\`ts\n${shown.replaceAll("readonly ", "").replace(/^export /, "")}\n\`\`\``);
  }
  return lines.join("\n\n");
}

export function clientReference(): string {
  const all = [...exportsOf(entry)].map(([name, file]) => readExport(name, file));
  const isClass = ({ kind }: Export): boolean => kind === "class";
  const isOptions = ({ name }: Export): boolean => name.endsWith("Options");
  const group = (title: string, of: readonly Export[]): string =>
    [`## ${title}`, ...of.toSorted((a, b) => (a.name < b.name ? -1 : 1)).map(section)].join("\n\n");
  return [
    group("Classes", all.filter(isClass)),
    group(
      "Options",
      all.filter((each) => !isClass(each) && isOptions(each)),
    ),
    group(
      "Types and functions",
      all.filter((each) => !isClass(each) && !isOptions(each)),
    ),
  ].join("\n\n");
}

// Gathers what the package's types are made of into one file: the declarations that its exports need, out of
// hundreds that the compiler writes. So a program that compiles against Gofka reads little, and needs the types
// of no other package.

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";

type Declaration = { readonly name: string; readonly text: string; readonly file: string };
type Source = {
  readonly declarations: ReadonlyMap<string, Declaration>;
  /** By the name that it has in this file: where it comes from, and what it is called there. */
  readonly imports: ReadonlyMap<string, readonly [file: string, name: string]>;
  readonly exported: readonly string[];
};

/** With the comment before it. Members are indented; the parts of a union may not be. */
const statementStart =
  /^(?<!\*\/\n)(?=(?:\/\*\*(?:(?!\*\/)[^])*\*\/\n)?(?:export|import|declare|type|interface|const|class|function)\b)/m;
const declarationHead =
  /^(?:export )?(?:declare )?(?:abstract )?(?:type|interface|class|const|function|enum) ([\w$]+)/m;
const listOfNames = /^(import|export)(?: type)? \{([^}]*)\}(?: from "([^"]+)")?;/;

/** One file that exports what `entry` does; both as the compiler writes them. */
export function gatherDeclarations(entry: string): string {
  const sources = new Map<string, Source>();
  const sourceOf = (file: string): Source => {
    const known = sources.get(file) ?? readSource(file);
    sources.set(file, known);
    return known;
  };
  const find = (file: string, name: string): Declaration | undefined => {
    const { declarations, imports } = sourceOf(file);
    const from = imports.get(name);
    return from === undefined ? declarations.get(name) : find(...from);
  };

  const { exported } = sourceOf(entry);
  const gathered = new Map<string, Declaration>();
  const gather = (file: string, name: string): void => {
    const found = find(file, name);
    if (found === undefined) return;
    const known = gathered.get(found.name);
    if (known === found) return;
    if (known !== undefined || found.name !== name) {
      throw new Error(`${name} in ${file} has to have a name of its own: ${found.name} is taken`);
    }
    gathered.set(found.name, found);
    for (const word of wordsOf(found.text)) gather(found.file, word);
  };
  for (const name of exported) gather(entry, name);

  const isExported = new Set(exported);
  const texts = [...gathered.values()].map(({ name, text }) =>
    isExported.has(name) ? text : text.replaceAll(/^export /gm, ""),
  );
  return `${texts.join("\n")}\nexport {};\n`;
}

function readSource(file: string): Source {
  if (!file.endsWith(".d.ts")) throw new Error(`what the package exports needs types of ${file}`);
  const declarations = new Map<string, Declaration>();
  const imports = new Map<string, readonly [string, string]>();
  const exported: string[] = [];
  for (const text of readFileSync(file, "utf8").split(statementStart)) {
    const [, verb, names, from] = listOfNames.exec(text) ?? [];
    const name = declarationHead.exec(text)?.[1];
    if (names !== undefined) {
      for (const [inner, outer] of pairsOf(names)) {
        if (verb === "export") exported.push(outer);
        if (from !== undefined) imports.set(outer, [targetOf(file, from), inner]);
      }
    } else if (name !== undefined) {
      if (/^export /m.test(text)) exported.push(name);
      // A constant and a type may share a name.
      const other = declarations.get(name);
      const both = other === undefined ? text : `${other.text}\n${text}`;
      declarations.set(name, { name, text: both.trimEnd(), file });
    } else if (text.trim() !== "") {
      throw new Error(`${file} has a statement that is not known here: ${text}`);
    }
  }
  return { declarations, imports, exported };
}

/** `A, type B, C as D`, each with its name on the other side. */
function pairsOf(names: string): readonly (readonly [inner: string, outer: string])[] {
  const each = names.split(",").map((name) => name.trim().replace(/^type /, ""));
  return each.filter(Boolean).map((name) => {
    const [inner = name, outer = inner] = name.split(" as ");
    return [inner, outer];
  });
}

function targetOf(file: string, from: string): string {
  // Of another package; an error when it turns out to be needed.
  if (!from.startsWith(".")) return from;
  return join(dirname(file), from.replace(/\.ts$/, ".d.ts"));
}

/** Names that may be declared elsewhere: not those of properties, and none in comments or texts. */
function wordsOf(text: string): ReadonlySet<string> {
  const code = text.replace(/\/\*[^]*?\*\/|"[^"]*"/g, "");
  if (/\bimport\(/.test(code)) throw new Error(`a type is not named where it is exported: ${code}`);
  return new Set(code.match(/(?<![.\w$])[A-Za-z_$][\w$]*(?!\??:)/g) ?? []);
}

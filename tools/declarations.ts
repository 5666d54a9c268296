// Bundles the declarations that the package's exports need into one file, out of the hundreds that
// the compiler writes. Projects that use Gofka then load few types, and none from other packages.

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";

type Declaration = { readonly name: string; readonly text: string; readonly file: string };
type Source = {
  readonly declarations: ReadonlyMap<string, Declaration>;
  /** Maps a local name to its source file and its name there. */
  readonly imports: ReadonlyMap<string, readonly [file: string, name: string]>;
  readonly exported: readonly string[];
};

/**
 * Matches the start of a statement, including its doc comment. Members are indented, but union
 * parts may not be.
 */
const statementStart =
  /^(?<!\*\/\n)(?=(?:\/\*\*(?:(?!\*\/)[^])*\*\/\n)?(?:export|import|declare|type|interface|const|class|function)\b)/m;
const declarationHead =
  /^(?:export )?(?:declare )?(?:abstract )?(?:type|interface|class|const|function|enum) ([\w$]+)/m;
const listOfNames = /^(import|export)(?: type)? \{([^}]*)\}(?: from "([^"]+)")?;/;

/**
 * Returns one declaration file with the same exports as `entry`, which is a compiler-generated
 * .d.ts file.
 */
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
      throw new Error(`${name} in ${file} needs a unique name: ${found.name} is taken`);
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
  if (!file.endsWith(".d.ts"))
    throw new Error(`the package's exports depend on types from ${file}`);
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
      throw new Error(`${file} has an unsupported statement: ${text}`);
    }
  }
  return { declarations, imports, exported };
}

/** Parses `A, type B, C as D` into pairs of original name and alias. */
function pairsOf(names: string): readonly (readonly [inner: string, outer: string])[] {
  const each = names.split(",").map((name) => name.trim().replace(/^type /, ""));
  return each.filter(Boolean).map((name) => {
    const [inner = name, outer = inner] = name.split(" as ");
    return [inner, outer];
  });
}

function targetOf(file: string, from: string): string {
  // The import is from another package. `readSource` throws if it turns out to be needed.
  if (!from.startsWith(".")) return from;
  return join(dirname(file), from.replace(/\.ts$/, ".d.ts"));
}

/**
 * Returns the identifiers that may refer to other declarations, skipping property names, comments
 * and strings.
 */
function wordsOf(text: string): ReadonlySet<string> {
  const code = text.replace(/\/\*[^]*?\*\/|"[^"]*"/g, "");
  if (/\bimport\(/.test(code)) throw new Error(`an export uses an inline import type: ${code}`);
  return new Set(code.match(/(?<![.\w$])[A-Za-z_$][\w$]*(?!\??:)/g) ?? []);
}

// Works out which files a change can break, for `npm test -- --changed`.
//
// A file depends on every file or folder that one of its string literals names. That covers imports,
// and also the programs, threads and fixtures that tests start or read by path.

import { posix } from "node:path";
import { isTest } from "../products.ts";

/** A change to one of these can break anything. */
const affectsEverything = /^(?:package(?:-lock)?\.json|tsconfig.*\.json|tools\/node-runtime\/.*)$/;
const stringLiteral = /["`]([\w./-]+)(?:["`]|\$\{)/g;

/** Returns the paths that a literal in `file` may refer to. */
function candidates(file: string, literal: string): readonly string[] {
  const beside = posix.join(posix.dirname(file), literal).replace(/\/$/, "");
  // Threads are named without their extension.
  return [beside, `${beside}.ts`, ...(literal.includes("/") ? [literal.replace(/\/$/, "")] : [])];
}

function foldersOf(path: string): readonly string[] {
  const parent = posix.dirname(path);
  return parent === "." ? [] : [parent, ...foldersOf(parent)];
}

/** Maps each path to the files that name it. */
function dependentsIn(sources: ReadonlyMap<string, string>): ReadonlyMap<string, string[]> {
  const dependents = new Map<string, string[]>();
  for (const [file, text] of sources) {
    const literals = [...text.matchAll(stringLiteral)].map((match) => match[1]!);
    // Literals such as ".." locate the repository; they don't depend on everything in it.
    const named = literals.filter((literal) => /\w/.test(literal));
    for (const path of new Set(named.flatMap((literal) => candidates(file, literal)))) {
      if (!dependents.has(path)) dependents.set(path, []);
      dependents.get(path)!.push(file);
    }
  }
  return dependents;
}

/**
 * Returns the changed files and all files that depend on them.
 * `sources` has the text of every TypeScript file, by its path from the repository's root.
 */
export function affectedFiles(
  sources: ReadonlyMap<string, string>,
  changed: readonly string[],
): ReadonlySet<string> {
  if (changed.some((path) => affectsEverything.test(path))) {
    return new Set([...changed, ...sources.keys()]);
  }
  const affected = new Set(changed);
  // A fixture's name is often computed, so every file in its folder may read it.
  for (const fixture of changed.filter((path) => isTest(path) && !path.endsWith(".ts"))) {
    for (const file of sources.keys()) {
      if (posix.dirname(file) === posix.dirname(fixture)) affected.add(file);
    }
  }
  const dependents = dependentsIn(sources);
  // Iterating a Set also visits the entries that are added on the way.
  for (const path of affected) {
    const folders = changed.includes(path) ? foldersOf(path) : [];
    for (const named of [path, ...folders]) {
      for (const file of dependents.get(named) ?? []) affected.add(file);
    }
  }
  return affected;
}

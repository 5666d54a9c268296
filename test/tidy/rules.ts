// The house rules. Each is a function from the source tree to its violations, and tidy.test.ts
// plants a violation for each.

import { isSource, isTest } from "../../tools/products.ts";
import { realTimers, touchesOutside, whyForbidden } from "./layers.ts";
import { findCycle, folderEdges, valueEdges } from "./graph.ts";
import { longFunctions } from "./functions.ts";
import type { Source } from "./source.ts";

export type Violation = { readonly path: string; readonly line: number; readonly what: string };
export type Rule = (tree: readonly Source[]) => readonly Violation[];

const functionLinesMax = 70;
const testFunctionLinesMax = 100;

const inSource = (source: Source): boolean => isSource(source.path);

/** One violation per line of `lines` that matches. */
function matching(
  source: Source,
  lines: readonly string[],
  pattern: RegExp,
  what: (match: RegExpExecArray) => string,
): Violation[] {
  return lines.flatMap((line, index) => {
    const match = pattern.exec(line);
    return match === null ? [] : [{ path: source.path, line: index + 1, what: what(match) }];
  });
}

/** Clocks, timers, randomness and garbage collection hooks that bypass the ports. */
const outsideWorld = new RegExp(
  String.raw`(?<![\w$.])(?:` +
    [
      String.raw`Date\.now`,
      String.raw`new Date\(\)`,
      String.raw`Math\.random`,
      String.raw`(?:globalThis\.)?(?:setTimeout|setInterval|setImmediate|queueMicrotask)`,
      String.raw`performance\.\w+`,
      String.raw`process\.(?:nextTick|hrtime|env|argv|exit\w*|on|once|cwd|kill|std\w+|\w+Usage)`,
      String.raw`(?:globalThis\.)?crypto\.\w+`,
      String.raw`AbortSignal\.timeout`,
      String.raw`console\.\w+`,
      "WeakRef",
      "FinalizationRegistry",
      "Atomics",
      "SharedArrayBuffer",
    ].join("|") +
    String.raw`)(?![\w$])`,
);

/** Folders whose code must not await. */
const synchronous =
  /^(?:protocol\/src\/(?!adapters\/|base\/timers\.ts$)|src\/(?:base|config|metadata|storage|actors|runtime)\/(?!directory-lock\/|threads\/))/;

const explicitAny = /(?:[:<|&]\s*|\bas\s+|=>\s*)any\b(?!\s*[(.:])|,\s*any(?:\[\])*\s*>/;
const mayUseAny = /^(?:protocol\/src\/kafka\/schema(?:\.ts|\/)|src\/runtime\/actor\.ts)/;

/** The duration of a comparison must not reveal how much of a guess was right. */
const secretName =
  "(?:password|secret|secretKey|proof|signature|hmac|storedKey|serverKey|clientKey|saltedPassword)";
const comparedSecret = new RegExp(
  [
    String.raw`(?<![\w$])${secretName}\s*[!=]==?(?!=|\s*(?:undefined|null|["'\x60]))`,
    String.raw`[!=]==\s*(?:[\w$]+\??\.)*${secretName}(?![\w$.(])`,
    String.raw`(?<![\w$])${secretName}\??\.(?:equals|compare|localeCompare)\(`,
  ].join("|"),
);

/** Openings that make a reader decode the sentence before learning its subject. */
const riddle =
  /^\s*(?:\/\/|\/\*\*?|\*)\s*(?:Of|What|Who|Whoever|Whose|One (?:that|who)|So|It)\b(?!')/;
/** Programs aren't people, and these phrases aren't how a native speaker would put it. */
const oddWording = /\b(?:[Ww]hoever|[Nn]obody|[Ss]omebody|[Ee]verybody|any more|is none|anew)\b/;
const testName = /^\s*(?:test|it|describe)\(["'`].*/;

/** Keeps only the first line of text of each comment. */
function openings({ commentLines }: Source): readonly string[] {
  const isStart = (index: number): boolean =>
    /^\s*(?:\/\*\*?)?\s*$/.test(commentLines[index - 1] ?? "");
  return commentLines.map((line, index) => (isStart(index) ? line : ""));
}

const leftover = /\b(?:TODO|FIXME|XXX|HACK)\b/;
const notOurs =
  /\/work\/|\b(?:design|compat|models|protocol|(?<!docs\/)reliability)\.md\b|\bissue #?\d/i;
const commentedOutCode = new RegExp(
  [
    String.raw`^\s*// ?(?:const|let|var|import|export|return|throw|await|yield\*?)\s.*;\s*$`,
    String.raw`^\s*// ?(?:if|for|while|switch) \(.*\{\s*$`,
    String.raw`^\s*// ?(?:async )?function\*? \w+\(.*\{\s*$`,
    String.raw`^\s*// ?[\w$.]+\(.*\);\s*$`,
    String.raw`^\s*// ?[\w$.]+ [-+*/]?= .*;\s*$`,
    String.raw`^\s*// ?\}?\)*[;,]\s*$`,
  ].join("|"),
);
const kebabCase =
  /^(?:[a-z0-9]+(?:-[a-z0-9]+)*\/)*[a-z0-9]+(?:-[a-z0-9]+)*(?:(?:\.long)?\.test|\.contract|\.d)?\.tsx?$/;

export const rules: Readonly<Record<string, Rule>> = {
  "imports follow the layer table": (tree) =>
    tree.filter(inSource).flatMap((source) =>
      source.imports.flatMap((found) => {
        const what = whyForbidden(source, found);
        return what === undefined ? [] : [{ path: source.path, line: found.line, what }];
      }),
    ),
  "folders import one another in one direction": (tree) => {
    const cycle = findCycle(folderEdges(tree));
    return cycle === undefined ? [] : [{ path: "src", line: 1, what: cycle.join(" -> ") }];
  },
  "files import one another in one direction": (tree) => {
    const cycle = findCycle(valueEdges(tree));
    return cycle === undefined ? [] : [{ path: cycle[0]!, line: 1, what: cycle.join(" -> ") }];
  },
  "only adapters and entries reach the outside world": (tree) =>
    tree
      .filter(inSource)
      .filter(({ path }) => !touchesOutside(path) && path !== realTimers)
      .flatMap((source) =>
        matching(source, source.codeLines, outsideWorld, ([word]) => `${word}: ask a port`),
      ),
  "actors, storage and protocol never await": (tree) =>
    tree
      .filter((source) => synchronous.test(source.path))
      .flatMap((source) =>
        matching(
          source,
          source.codeLines,
          /(?<![\w$.])(?:async|await|Promise)(?![\w$])/,
          ([word]) => `${word}: use a routine`,
        ),
      ),
  "no any outside the schema compiler": (tree) =>
    tree
      .filter((source) => !mayUseAny.test(source.path))
      .flatMap((source) => matching(source, source.codeLines, explicitAny, () => "any")),
  "secrets are compared in constant time": (tree) =>
    tree
      .filter(inSource)
      .flatMap((source) =>
        matching(
          source,
          source.codeLines,
          comparedSecret,
          ([found]) => `${found}: timingSafeEqual`,
        ),
      ),
  "comments start with the thing they describe": (tree) =>
    tree.flatMap((source) => matching(source, openings(source), riddle, ([found]) => found.trim())),
  "comments and test names use plain words": (tree) =>
    tree.flatMap((source) => {
      const prose = source.lines.map(
        (line, index) => testName.exec(line)?.[0] ?? source.commentLines[index]!,
      );
      return matching(source, prose, oddWording, ([words]) => words);
    }),
  "functions are short": (tree) =>
    tree.flatMap((source) =>
      longFunctions(source, isTest(source.path) ? testFunctionLinesMax : functionLinesMax).map(
        ({ line, length }) => ({ path: source.path, line, what: `${length} lines` }),
      ),
    ),
  "nothing is left to do in comments": (tree) =>
    tree
      .filter((source) => !source.path.startsWith("test/tidy"))
      .flatMap((source) => matching(source, source.commentLines, leftover, ([word]) => word)),
  "comments speak of this repository only": (tree) =>
    tree
      .filter((source) => !source.path.startsWith("test/tidy"))
      .flatMap((source) => matching(source, source.lines, notOurs, ([word]) => word)),
  "no code is commented out": (tree) =>
    tree.flatMap((source) =>
      matching(source, source.commentLines, commentedOutCode, ([line]) => line.trim()),
    ),
  "names are kebab-case": (tree) =>
    tree
      .filter((source) => !kebabCase.test(source.path))
      .map((source) => ({ path: source.path, line: 1, what: "not kebab-case" })),
  "files open with a comment that says what they are": (tree) =>
    tree
      .filter(({ path, text }) => !isTest(path) && !/^(?:#!.*\n)?\/\/ \S/.test(text))
      .map(({ path }) => ({ path, line: 1, what: "no opening comment" })),
};

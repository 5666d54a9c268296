// Lists and updates the places in the repository that contain the release version. A test checks
// them all against package.json.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * `around` returns the version with its surrounding text, which occurs `times` times in the file.
 */
export type Place = {
  readonly file: string;
  readonly around: (version: string) => string;
  readonly times: number;
};

const inJson = (version: string): string => `"version": "${version}"`;

export const places: readonly Place[] = [
  { file: "package.json", around: inJson, times: 1 },
  // The lock file has the package's version twice: at the top level and in the root entry.
  { file: "package-lock.json", around: (v) => `"name": "gofka",\n  ${inJson(v)}`, times: 1 },
  {
    file: "package-lock.json",
    around: (v) => `"name": "gofka",\n      ${inJson(v)}`,
    times: 1,
  },
  { file: "clients/node/package.json", around: inJson, times: 1 },
  {
    file: "package-lock.json",
    around: (v) => `"name": "gofka-client",\n      ${inJson(v)}`,
    times: 1,
  },
  { file: "protocol/src/base/version.ts", around: (v) => `"${v}"`, times: 1 },
  { file: "clients/python/pyproject.toml", around: (v) => `\nversion = "${v}"`, times: 1 },
  {
    file: "clients/python/src/gofka/__init__.py",
    around: (v) => `\n__version__ = "${v}"`,
    times: 1,
  },
];

/** Returns the reason why `next` can't follow `current`, or undefined if it can. */
export function versionProblem(next: string, current: string): string | undefined {
  const parts = numbers(next);
  if (parts === undefined)
    return `"${next}" is not a valid version; use three numbers, as in 1.2.3`;
  const before = numbers(current)!;
  const at = parts.findIndex((part, index) => part !== before[index]);
  if (at < 0 || parts[at]! < before[at]!) return `${next} does not come after ${current}`;
  return undefined;
}

function numbers(version: string): readonly number[] | undefined {
  const match = /^(0|[1-9]\d{0,5})\.(0|[1-9]\d{0,5})\.(0|[1-9]\d{0,5})$/.exec(version);
  return match?.slice(1).map(Number);
}

export function currentVersion(root: string): string {
  return (JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { version: string })
    .version;
}

/** Returns the places that don't contain this version the expected number of times. */
export function placesWithout(root: string, version: string): readonly Place[] {
  return places.filter(({ file, around, times }) => {
    const text = readFileSync(join(root, file), "utf8");
    return text.split(around(version)).length - 1 !== times;
  });
}

export function setVersion(root: string, from: string, to: string): void {
  for (const { file, around } of places) {
    const path = join(root, file);
    writeFileSync(path, readFileSync(path, "utf8").replaceAll(around(from), around(to)));
  }
}

// The TypeScript products in this repository, and their files. The test runner, the house rules and
// the coverage report all take them from here.

import { workingFiles } from "./git.ts";

export type Product = {
  /** The argument of `npm test -- FOLDER`. */
  readonly folder: string;
  readonly source: string;
  readonly tests: string;
};

const inOwnFolder = (folder: string): Product => ({
  folder,
  source: `${folder}/src`,
  tests: `${folder}/test`,
});

export const products: readonly Product[] = [
  { folder: "src", source: "src", tests: "test" },
  ...["protocol", "clients/node", "clients/streams", "console", "simulator"].map(inOwnFolder),
];

/** Returns true if `path` is `place` or lies below it. Both are relative to the repository. */
export function within(path: string, place: string): boolean {
  return path === place || path.startsWith(`${place}/`);
}

export const isSource = (path: string): boolean =>
  products.some(({ source }) => within(path, source));

export const isTest = (path: string): boolean => products.some(({ tests }) => within(path, tests));

/** Lists all TypeScript files but the docs' examples. Git finds them, so no new folder is missed. */
export function repositoryFiles(root: string): readonly string[] {
  return workingFiles(root, "*.ts", "*.tsx", ":!docs").toSorted();
}

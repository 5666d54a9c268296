// The TypeScript products in this repository. Tests, house rules, coverage and the build all take
// their folders from this list.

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
  ...["protocol", "clients/node", "clients/streams", "simulator"].map(inOwnFolder),
];

/** Returns true if `path` is `place` or lies below it. Both are relative to the repository. */
export function within(path: string, place: string): boolean {
  return path === place || path.startsWith(`${place}/`);
}

export const isSource = (path: string): boolean =>
  products.some(({ source }) => within(path, source));

export const isTest = (path: string): boolean => products.some(({ tests }) => within(path, tests));

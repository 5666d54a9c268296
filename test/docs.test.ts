// Checks that generated documentation is up to date, and that links and paths exist.

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, test } from "node:test";
import { renderedPages } from "../tools/docs.ts";
import { products } from "../tools/products.ts";
import { handlers } from "../src/actors/front-door/handlers/index.ts";
import { servedApis } from "./foreign/served-apis.ts";

const root = join(import.meta.dirname, "..");
const pages = [
  "README.md",
  "CONTRIBUTING.md",
  "CHANGELOG.md",
  "deploy/README.md",
  "clients/python/README.md",
  ...products.map(({ folder }) => `${folder}/README.md`),
  ...readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md"))
    .map((name) => `docs/${name}`),
];

const textOf = (page: string): string => readFileSync(join(root, page), "utf8");

/** Returns a page's heading anchors, as GitHub generates them. */
function anchorsOf(page: string): readonly string[] {
  const withoutCode = textOf(page).replaceAll(/^```[^]*?^```/gm, "");
  return [...withoutCode.matchAll(/^#+ (.*)$/gm)].map((match) =>
    match[1]!
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, "")
      .replaceAll(" ", "-"),
  );
}

/** Returns true if the link's file and heading exist. */
function leadsSomewhere(page: string, link: string): boolean {
  const [path = "", anchor] = link.split("#");
  const target = path === "" ? page : join(dirname(page), path);
  if (!existsSync(join(root, target))) return false;
  return anchor === undefined || !target.endsWith(".md") || anchorsOf(target).includes(anchor);
}

describe("documentation", () => {
  for (const [page, { is, shouldBe }] of renderedPages()) {
    test(`${page} is up to date (run node tools/docs.ts)`, () => assert.equal(is, shouldBe));
  }

  for (const page of pages) {
    test(`links in ${page} resolve`, () => {
      const links = [...textOf(page).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)].map(
        (match) => match[1]!,
      );
      assert.deepEqual(
        links.filter((link) => !leadsSomewhere(page, link)),
        [],
      );
    });

    test(`paths named in ${page} exist`, () => {
      const named = [
        ...textOf(page).matchAll(
          /`((?:src|test|tools|bench|docs|protocol|simulator|clients)\/[\w./-]+)`/g,
        ),
      ];
      const absent = named
        .map((match) => match[1]!)
        .filter(
          (path) => ![root, join(root, dirname(page))].some((from) => existsSync(join(from, path))),
        );
      assert.deepEqual(absent, []);
    });
  }

  test("the foreign test runners list the same APIs as the node", () => {
    assert.deepEqual([...servedApis].sort(), handlers.map(({ name }) => name).sort());
  });
});

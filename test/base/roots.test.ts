import { strict as assert } from "node:assert";
import { test } from "node:test";
import { innermostFirst, rootOf } from "../../src/base/roots.ts";

test("finds the innermost root of a path, ignoring roots that only share a prefix", () => {
  const roots = innermostFirst(["/a", "/a/b", "/a"]);
  assert.deepEqual(roots, ["/a/b", "/a"]);
  const cases = {
    "/a/b/c": "/a/b",
    "/a/b": "/a/b",
    "/a/bc": "/a",
    "/a": "/a",
    "/ab/c": "",
    "": "",
  };
  for (const [path, root] of Object.entries(cases)) assert.equal(rootOf(roots, path), root, path);
});

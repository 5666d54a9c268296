// The changes that `npm run release` makes to the repository.

import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, it } from "node:test";
import { closeSection } from "../../tools/release/changelog.ts";
import { copyWithVersion, developmentVersion } from "../../tools/release/development.ts";
import {
  currentVersion,
  places,
  placesWithout,
  setVersion,
  versionProblem,
} from "../../tools/release/places.ts";
import { scratchDirectory } from "../support/scratch.ts";

const root = join(import.meta.dirname, "../..");

describe("the version of a release", () => {
  it("is the same in every file", () => {
    assert.deepEqual(placesWithout(root, currentVersion(root)), []);
  });

  it("is updated in every file, without other changes", (test) => {
    const copy = mkdtempSync(join(tmpdir(), "gofka-places-"));
    test.after(() => rmSync(copy, { recursive: true }));
    const files = [...new Set(places.map(({ file }) => file))];
    for (const file of files) {
      mkdirSync(dirname(join(copy, file)), { recursive: true });
      cpSync(join(root, file), join(copy, file));
    }
    const current = currentVersion(root);
    setVersion(copy, current, "7.8.9");
    assert.deepEqual(placesWithout(copy, "7.8.9"), []);
    for (const file of files) {
      const lines = (folder: string): string[] =>
        readFileSync(join(folder, file), "utf8").split("\n");
      const changed = lines(copy).filter((line, index) => line !== lines(root)[index]);
      assert.ok(changed.every((line) => line.includes("7.8.9")));
      const wanted = places.filter((place) => place.file === file);
      assert.equal(
        changed.length,
        wanted.reduce((sum, { times }) => sum + times, 0),
      );
    }
  });

  it("must be greater than the previous one", () => {
    for (const next of ["0.1.10", "0.2.0", "1.0.0"]) {
      assert.equal(versionProblem(next, "0.1.9"), undefined);
    }
    for (const next of ["0.1.9", "0.1.8", "0.0.10"]) {
      assert.match(versionProblem(next, "0.1.9")!, /does not come after 0\.1\.9/);
    }
    for (const next of ["", "1", "v1.0.0", "1.0", "01.0.0", "1.0.0-beta", "1.0.0\n"]) {
      assert.match(versionProblem(next, "0.1.9")!, /is not a valid version/);
    }
  });
});

describe("the version of a build between releases", () => {
  it("differs for each commit and change, and appears in the npm and Python packages", (test) => {
    const [clone, copy] = [scratchDirectory(test), scratchDirectory(test)];
    for (const { file } of places) cpSync(join(root, file), join(clone, file));
    setVersion(clone, currentVersion(root), "1.2.9");
    const git = (line: string): string => {
      const words = ["-c", "user.name=a", "-c", "user.email=a@example.org", ...line.split(" ")];
      return execFileSync("git", words, { cwd: clone, encoding: "utf8" }).trim();
    };
    for (const line of ["init -q", "add .", "commit -qm first"]) git(line);
    const first = developmentVersion(clone);
    git("commit -qm second --allow-empty");
    const commit = git("rev-parse --short=8 HEAD");
    const second = developmentVersion(clone);
    assert.match(first, /^1\.2\.10-dev\.1\.g[0-9a-f]{8}$/);
    assert.equal(second, `1.2.10-dev.2.g${commit}`);
    writeFileSync(join(clone, "new.txt"), "");
    assert.equal(developmentVersion(clone, 5_000), `${second}.t5`);

    copyWithVersion(clone, copy, second);
    const project = "clients/python/pyproject.toml";
    assert.deepEqual(
      placesWithout(copy, second).map(({ file }) => file),
      [project],
    );
    assert.ok(readFileSync(join(copy, project), "utf8").includes(`"1.2.10.dev2+g${commit}"`));
    const { scripts } = JSON.parse(readFileSync(join(copy, "package.json"), "utf8"));
    assert.equal(scripts.prepare, undefined);
    assert.deepEqual(placesWithout(clone, "1.2.9"), []);
  });
});

describe("the changelog of a release", () => {
  it("moves the unreleased entries under the version and date", () => {
    const before = "# Changelog\n\n## Unreleased\n\n- New.\n\n## 1.0.0\n\n- Old.\n";
    const after =
      "# Changelog\n\n## Unreleased\n\n## 1.1.0 (2027-01-02)\n\n- New.\n\n## 1.0.0\n\n- Old.\n";
    assert.equal(closeSection(before, "1.1.0", "2027-01-02"), after);
  });

  it("must have unreleased entries", () => {
    assert.equal(closeSection("## Unreleased\n\n## 1.0.0\n\n- Old.\n", "1.1.0", ""), undefined);
    assert.equal(closeSection("## 1.0.0\n\n- Old.\n", "1.1.0", ""), undefined);
  });
});

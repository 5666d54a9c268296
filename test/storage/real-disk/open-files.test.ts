// Which descriptor is evicted when the cache is full.

import assert from "node:assert/strict";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import { DiskLane, LatencyMonitor } from "../../../src/storage/real-disk/lanes.ts";
import type { OpenFile } from "../../../src/storage/real-disk/open-files.ts";
import { OpenFiles } from "../../../src/storage/real-disk/open-files.ts";
import { scratchDirectory } from "../../support/scratch.ts";

/** A cache of at most three open files. */
class Fixture {
  readonly files: OpenFiles;
  private readonly directory: string;

  constructor(t: TestContext) {
    const lane = new DiskLane(Infinity, new LatencyMonitor(() => 0));
    this.files = new OpenFiles(3, { of: () => lane });
    t.after(() => this.files.closeAll());
    this.directory = scratchDirectory(t);
  }

  create(name: string): OpenFile {
    this.files.create(join(this.directory, name));
    return this.use(name);
  }

  /** Returns the same object as before, unless the file was evicted. */
  use(name: string): OpenFile {
    return this.files.forWriting(join(this.directory, name));
  }
}

describe("open files", () => {
  it("are evicted if they weren't used since the last eviction", (t) => {
    const fixture = new Fixture(t);
    const [one, two, three] = ["one", "two", "three"].map((name) => fixture.create(name));
    fixture.create("four");
    assert.equal(fixture.use("two"), two);
    fixture.create("five");
    assert.equal(fixture.use("two"), two, "it was used");
    assert.notEqual(fixture.use("three"), three);
    assert.notEqual(fixture.use("one"), one);
  });

  it("stay open while they have unsynced writes, if another file can be evicted", (t) => {
    const fixture = new Fixture(t);
    const [one, two] = ["one", "two", "three"].map((name) => fixture.create(name));
    one!.isDirty = true;
    fixture.create("four");
    assert.equal(fixture.use("one"), one);
    assert.notEqual(fixture.use("two"), two);
  });

  it("are evicted anyway if all have unsynced writes", (t) => {
    const fixture = new Fixture(t);
    const [one, two, three] = ["one", "two", "three"].map((name) => fixture.create(name));
    for (const file of [one, two, three]) file!.isDirty = true;
    fixture.create("four");
    assert.deepEqual([fixture.use("two"), fixture.use("three")], [two, three]);
    assert.notEqual(fixture.use("one"), one);
  });
});

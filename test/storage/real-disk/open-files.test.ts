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
class Desk {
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
    const desk = new Desk(t);
    const [one, two, three] = ["one", "two", "three"].map((name) => desk.create(name));
    desk.create("four");
    assert.equal(desk.use("two"), two);
    desk.create("five");
    assert.equal(desk.use("two"), two, "it was used");
    assert.notEqual(desk.use("three"), three);
    assert.notEqual(desk.use("one"), one);
  });

  it("stay open while they have unsynced writes, if another file can be evicted", (t) => {
    const desk = new Desk(t);
    const [one, two] = ["one", "two", "three"].map((name) => desk.create(name));
    one!.isDirty = true;
    desk.create("four");
    assert.equal(desk.use("one"), one);
    assert.notEqual(desk.use("two"), two);
  });

  it("are evicted anyway if all have unsynced writes", (t) => {
    const desk = new Desk(t);
    const [one, two, three] = ["one", "two", "three"].map((name) => desk.create(name));
    for (const file of [one, two, three]) file!.isDirty = true;
    desk.create("four");
    assert.deepEqual([desk.use("two"), desk.use("three")], [two, three]);
    assert.notEqual(desk.use("one"), one);
  });
});

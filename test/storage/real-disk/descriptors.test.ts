// How file descriptors are divided between files and connections.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { descriptorLimit, shareDescriptors } from "../../../src/storage/real-disk/descriptors.ts";
import { scratchDirectory } from "../../support/scratch.ts";

describe("file descriptors", () => {
  for (const limit of [160, 1_024, 20_000, 1_048_576]) {
    it(`are enough for both files and connections with a limit of ${limit}`, () => {
      for (const workers of [1, 2]) {
        const { openFilesMax, connectionsMax } = shareDescriptors(limit, workers);
        assert.ok(openFilesMax >= 16 && openFilesMax <= 1_024);
        assert.ok(connectionsMax > limit / 4);
        assert.ok(workers * openFilesMax + connectionsMax < limit);
      }
    });
  }

  it("allow unlimited connections if the limit is infinite or unknown", () => {
    assert.deepEqual(shareDescriptors(Infinity, 3), {
      openFilesMax: 1_024,
      connectionsMax: Infinity,
    });
  });

  it("are read from the soft limit", (t) => {
    const file = join(scratchDirectory(t), "limits");
    const line = (soft: string): string => `Max open files            ${soft}     4096    files\n`;
    writeFileSync(file, `Max processes  1  2  processes\n${line("1024")}`);
    assert.equal(descriptorLimit(file), 1024);
    writeFileSync(file, line("unlimited"));
    assert.equal(descriptorLimit(file), Infinity);
    assert.equal(descriptorLimit(join(file, "none")), Infinity);
  });
});

// Planted bugs in log compaction.

import { success } from "../../../protocol/src/base/outcome.ts";
import { ChunkReader } from "../../../src/storage/compaction/chunk-reader.ts";
import { KeyMap, SupersededOffsets } from "../../../src/storage/compaction/key-map.ts";
import { Compaction } from "../../../src/storage/compaction/compaction.ts";
import type { CompactionReport } from "../../../src/storage/compaction/compaction.ts";
import type { PlantedBug } from "./planted-bug.ts";
import { replaceMethod } from "../core/replace-method.ts";
import { fakeSuccess, pathOf, faultyDisk } from "../faults/faulty-disk.ts";

/** Renaming a `.cleaned` file to `.swap` commits it. */
const isSwap = (path: string): boolean => path.endsWith(".log.swap");

export const compactionBugs: readonly PlantedBug[] = [
  {
    name: "last-value-of-a-key-lost",
    what: "compaction drops the record at every eighth offset as if it were superseded",
    provoke: { faults: {}, compacted: true },
    plant: () =>
      replaceMethod(
        SupersededOffsets.prototype,
        "isSuperseded",
        (kept: SupersededOffsets["isSuperseded"]) =>
          function isSuperseded(this: SupersededOffsets, offset: number): boolean {
            return kept.call(this, offset) || (offset & 7) === 0;
          },
      ),
  },
  {
    name: "older-value-of-a-key-kept",
    what: "the key map keeps a key's first offset instead of its last",
    provoke: { faults: {}, compacted: true },
    plant: () =>
      replaceMethod(
        KeyMap.prototype,
        "put",
        (kept: KeyMap["put"]) =>
          function put(this: KeyMap, words: Int32Array, at: number, offset: number): number {
            return this.get(words, at) < 0 ? kept.call(this, words, at, offset) : offset;
          },
      ),
  },
  {
    name: "swap-before-sync",
    what: "a compacted segment replaces the old ones before it's synced",
    provoke: { faults: { powerCut: 250 }, compacted: true },
    spoil: ({ disk }, { life }) => ({
      disk: faultyDisk(disk, (request, done) => {
        const isCleaned = pathOf(request).endsWith(".log.cleaned");
        return request.operation === "datasync" && isCleaned && fakeSuccess(life, done);
      }),
    }),
  },
  {
    name: "swap-not-durable",
    what: "old segments are deleted before their replacement's name is synced",
    provoke: {
      faults: { powerCut: 600 },
      compacted: true,
      broker: { "log.cleaner.backoff.ms": "100" },
    },
    spoil: ({ disk }, { life }) => {
      // Directory syncs to skip until the swap is complete.
      let syncsLeftOut = 0;
      return {
        disk: faultyDisk(disk, (request, done, pass) => {
          if (request.operation === "rename" && isSwap(pathOf(request))) syncsLeftOut = 3;
          else if (request.operation === "syncDirectory" && syncsLeftOut > 0) {
            syncsLeftOut -= 1;
            return fakeSuccess(life, done);
          } else if (request.operation === "rename" && pathOf(request).endsWith(".deleted")) {
            // Delete the old segments immediately, so that recovery can't fall back on them.
            pass({ operation: "unlink", args: { path: request.args.from } }, () => {
              done(success(null));
            });
            return true;
          }
          return false;
        }),
      };
    },
  },
  {
    name: "tombstones-go-too-soon",
    what: "the second compaction pass removes tombstones, ignoring delete.retention.ms",
    provoke: { faults: {}, compacted: true },
    plant: () =>
      replaceMethod(
        ChunkReader.prototype,
        "rebuild",
        (kept: ChunkReader["rebuild"]) =>
          function rebuild(this: ChunkReader, ...[batches, fates]: Parameters<typeof kept>) {
            return kept.call(this, batches, fates, 0);
          },
      ),
  },
  {
    name: "pass-never-ends",
    what: "a compaction pass waits for a sync that never completes",
    provoke: { faults: {}, compacted: true },
    spoil: ({ disk }) => ({
      disk: faultyDisk(disk, (request) => {
        return request.operation === "datasync" && pathOf(request).endsWith(".log.cleaned");
      }),
    }),
  },
  {
    name: "cleaned-again-and-again",
    what: "compaction never records how far it has cleaned a log",
    provoke: { faults: {}, compacted: true },
    plant: () =>
      replaceMethod(
        Compaction.prototype,
        "finish",
        (kept: Compaction["finish"]) =>
          function finish(this: Compaction): CompactionReport {
            const state = this["state"];
            const { firstDirtyOffset } = state;
            const report = kept.call(this);
            state.setRecoveredEnd(state.logEndOffset, firstDirtyOffset);
            return report;
          },
      ),
  },
];

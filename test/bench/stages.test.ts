import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, test } from "node:test";
import { flamePicture } from "../../bench/pictures/flames.ts";
import { batchesOfTopic } from "../../bench/stages/batches.ts";
import type { CpuProfile } from "../../bench/stages/profiles.ts";
import {
  byPlace,
  copiesByPlace,
  frameOf,
  spentCpu,
  spentHeap,
} from "../../bench/stages/profiles.ts";
import { placeOf, rulePaths } from "../../bench/stages/rules.ts";
import type { StageCosts } from "../../bench/stages/stage-table.ts";
import { stageTable, stageTimes } from "../../bench/stages/stage-table.ts";
import { systemCallsByPlace } from "../../bench/stages/system-calls.ts";

const frame = (functionName: string, url = "") => ({ functionName, url });
const root = "file:///gofka/src";

/**
 * A disk write that goes through Node.js to the kernel, plus an idle sample and a profiler sample.
 */
const profile: CpuProfile = {
  nodes: [
    { id: 1, callFrame: frame("(root)"), children: [2, 5, 6] },
    { id: 2, callFrame: frame("carryOut", `${root}/storage/real-disk/disk.ts`), children: [3] },
    { id: 3, callFrame: frame("writeSync", "node:fs"), children: [4] },
    { id: 4, callFrame: frame("writeBuffer") },
    { id: 5, callFrame: frame("(idle)") },
    { id: 6, callFrame: frame("post", "node:inspector") },
  ],
  samples: [2, 3, 4, 4, 5, 6],
  timeDeltas: [1, 20, 300, 300, 5_000, 70_000],
};

describe("cost by stage", () => {
  test("charges a frame to its own stage, or else to its caller's", () => {
    assert.deepEqual(
      byPlace(spentCpu(profile)),
      new Map([
        ["log keeping", 1],
        ["write", 620],
        ["idle", 5_000],
        ["probe", 70_000],
      ]),
    );
  });

  test("has rules only for files and folders that exist", () => {
    const repository = join(import.meta.dirname, "../..");
    assert.ok(rulePaths.length > 0);
    assert.deepEqual(
      rulePaths.filter((path) => !existsSync(join(repository, path))),
      [],
    );
  });

  test("distinguishes file writes from socket writes", () => {
    const caller = (functionName: string, url: string) => ({
      frame: frame(functionName, url),
      self: 0,
      children: [{ frame: frame("writeBuffer"), self: 7, children: [] }],
    });
    assert.deepEqual([...byPlace(caller("writeSync", "node:fs"))], [["write", 7]]);
    const stream = "node:internal/stream_base_commons";
    assert.deepEqual([...byPlace(caller("handleWriteReq", stream))], [["socket write", 7]]);
  });

  test("treats request codecs as decoding and response codecs as encoding", () => {
    assert.equal(placeOf(frame("readTopics", "gofka/ProduceRequest.v9.number")), "decode");
    assert.equal(placeOf(frame("writeTopics", "gofka/FetchResponse.v17.number")), "encode");
  });

  test("sums allocations from a heap profile", () => {
    const leaf = {
      callFrame: frame("take", "file:///gofka/protocol/src/base/buffer-pool.ts"),
      selfSize: 64,
      children: [],
    };
    const head = { callFrame: frame("(root)"), selfSize: 0, children: [leaf] };
    assert.deepEqual([...byPlace(spentHeap(head))], [["frame", 64]]);
  });

  test("charges a copy to the innermost frame that has a stage", () => {
    assert.deepEqual(frameOf(`Worker.take (${root}/runtime/worker.ts:173:17)`), {
      functionName: "take",
      url: `${root}/runtime/worker.ts`,
    });
    assert.deepEqual(frameOf("node:fs:12:3"), frame("", "node:fs"));
    const stack = [
      "Array.map (<anonymous>)",
      `#readBody (${root}/actors/front-door/connection/frame-splitter.ts:151:22)`,
      `Worker.take (${root}/runtime/worker.ts:173:17)`,
    ].join("\n");
    assert.deepEqual([...copiesByPlace({ [stack]: { calls: 2, bytes: 500 } })], [["frame", 500]]);
  });

  test("classifies system calls by their descriptor's target", () => {
    const trace = [
      '17 read(23<socket:[99]>, ""..., 65536) = 65536',
      '17 read(9<anon_inode:[eventfd]>, ""..., 8) = 8',
      '17 pwrite64(30</data/t-0/00000000000000000000.log>, ""..., 100, 0) = 100',
      "18 fdatasync(30</data/t-0/00000000000000000000.log> <unfinished ...>",
      "18 <... fdatasync resumed>) = 0",
      '17 writev(23<socket:[99]>, [{iov_base=""...}], 2) = 99',
      "17 +++ exited with 0 +++",
    ].join("\n");
    assert.deepEqual(
      systemCallsByPlace(trace),
      new Map([
        ["socket read", 1],
        ["hop", 1],
        ["write", 1],
        ["sync", 1],
        ["socket write", 1],
      ]),
    );
  });

  test("counts batches from their headers and ignores a torn tail", (t) => {
    const directory = mkdtempSync(join(tmpdir(), "batches-"));
    t.after(() => rmSync(directory, { recursive: true }));
    const batch = (bytes: number): Buffer => {
      const whole = Buffer.alloc(12 + bytes);
      whole.writeInt32BE(bytes, 8);
      return whole;
    };
    for (const [partition, lengths] of [[61, 70], [100]].entries()) {
      mkdirSync(join(directory, `t-${partition}`));
      const log = Buffer.concat([...lengths.map(batch), Buffer.alloc(5)]);
      writeFileSync(join(directory, `t-${partition}`, "00000000000000000000.log"), log);
    }
    mkdirSync(join(directory, "t-x-0"));
    assert.deepEqual(batchesOfTopic(directory, "t"), { count: 3, bytes: 61 + 70 + 100 + 3 * 12 });
  });

  test("shows costs per batch and per byte, and omits stages with no cost", () => {
    const of = { count: 10, bytes: 10_240 };
    const costs: StageCosts = {
      cpu: {
        sums: new Map([
          ["write", 300],
          ["sync", 100],
          ["idle", 9_999],
        ] as const),
        of,
      },
      copies: { sums: new Map([["frame", 10_240]] as const), of },
      allocations: { sums: new Map([["write", 1_000]] as const), of },
      systemCalls: { sums: new Map([["write", 5]] as const), of },
    };
    const table = stageTable(costs);
    const lines = table.split("\n");
    assert.equal(lines[3], "| write | 75.0 % | 30.00 | 30000 |  | 100 | 0.50 |");
    assert.equal(lines.at(-1), "| all | 100.0 % | 40.00 | 40000 | 1.000 | 100 | 0.50 |");
    assert.ok(lines.some((line) => line.startsWith("| frame | 0.0 % | 0.00 | 0 | 1.000 |")));
    assert.doesNotMatch(table, /decode|idle/);

    const before = { ...stageTimes(costs), sync: 12_345 };
    const beside = stageTable(costs, before).split("\n");
    assert.equal(
      beside[0],
      "| stage | share | us per batch | ns per KiB | before | copies per byte | heap bytes per batch | system calls per batch |",
    );
    assert.ok(beside.includes("| sync | 25.0 % | 10.00 | 10000 | 12345 |  |  |  |"));
    assert.equal(beside.at(-1), "| all | 100.0 % | 40.00 | 40000 | 40000 | 1.000 | 100 | 0.50 |");
  });
});

describe("a flame graph", () => {
  test("shows each frame's share and stage, excluding idle time", () => {
    const svg = flamePicture(spentCpu(profile), "a <title>");
    assert.match(svg, /a &lt;title&gt;/);
    assert.match(svg, /writeSync node:fs: 99\.8 % \(write\)/);
    assert.match(svg, /writeBuffer: 96\.6 % \(write\)/);
    assert.doesNotMatch(svg, /idle\)|inspector|NaN/);
  });

  test("renders an empty profile without NaN", () => {
    assert.doesNotMatch(flamePicture({ frame: frame("(root)"), self: 0, children: [] }, ""), /NaN/);
  });
});

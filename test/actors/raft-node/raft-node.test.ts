import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { raftNodeRef } from "../../../src/actors/raft-node/messages.ts";
import { votersBatch } from "../../../src/metadata/control-records.ts";
import { failure } from "../../../protocol/src/base/outcome.ts";
import type { Disk } from "../../../src/runtime/ports.ts";
import { memoryDisk } from "../../../src/storage/memory-disk.ts";
import { directory, RaftLife, started } from "./raft-harness.ts";

function names(disk: Disk): string[] {
  const listed = disk.submit({ operation: "list", args: { path: directory } }, () => {});
  assert.ok(listed?.ok);
  return (listed.value as { name: string }[]).map(({ name }) => name);
}

function content(disk: Disk, name: string): Uint8Array {
  const path = `${directory}/${name}`;
  const args = { path, position: 0, length: 1_000_000 };
  const read = disk.submit({ operation: "read", args }, () => {});
  assert.ok(read?.ok, name);
  return read.value as Uint8Array;
}

function damage(disk: Disk, name: string, position: number): void {
  const byte = content(disk, name)[position]! ^ 0x40;
  const path = `${directory}/${name}`;
  disk.submit(
    { operation: "write", args: { path, position, chunks: [Uint8Array.of(byte)] } },
    () => {},
  );
}

function appendToLog(disk: Disk, bytes: Uint8Array): void {
  const name = "00000000000000000000.log";
  const path = `${directory}/${name}`;
  const position = content(disk, name).length;
  disk.submit({ operation: "write", args: { path, position, chunks: [bytes] } }, () => {});
}

describe("a single Raft node", () => {
  test("elects itself immediately, and reports that once its first entry is on disk", () => {
    const life = new RaftLife(memoryDisk()).follow();
    life.harness.disk.hold("datasync");
    life.settle();
    // The vote is saved first.
    assert.deepEqual(life.harness.disk.heldBack(), [`datasync ${directory}/quorum-state.tmp`]);
    assert.equal(life.term, undefined);
    life.harness.release();
    life.settle();
    assert.match(life.harness.disk.heldBack()[0]!, /00000000000000000000\.log$/);
    assert.equal(life.term, undefined, "its own entry is not synced yet");
    life.harness.disk.open();
    life.settle();
    assert.equal(life.term, 1);
    assert.equal(life.lastOffset, 0, "the first entry of a term is no record of the controller's");
    assert.deepEqual(life.entries, []);
  });

  test("gives up on a new voter that never connects", () => {
    const life = started(memoryDisk());
    const add = (nodeId: number) => {
      const voter = { nodeId, directoryId: null, endpoints: [] };
      return life.harness.ask(raftNodeRef(), "changeVoters", { kind: "add", voter });
    };
    const unknownNode = add(9);
    assert.deepEqual(add(2).value, { result: "busy" });
    life.settle(20 * 1000);
    assert.deepEqual(unknownNode.value, { result: "notCaughtUp" });
    assert.equal(add(2).answered, false, "another change can start");
  });

  test("delivers nothing until the controller subscribes", () => {
    const life = new RaftLife(memoryDisk());
    life.settle(5000);
    assert.deepEqual([life.lastOffset, life.term], [-1, undefined]);
    life.follow().settle();
    assert.deepEqual([life.lastOffset, life.term], [0, 1]);
  });

  test("answers a proposal after committing and delivering it", () => {
    const life = started(memoryDisk());
    life.harness.disk.hold("datasync");
    const proposed = life.propose("a", "b");
    assert.equal(proposed.answered, false);
    assert.deepEqual(life.entries, []);
    life.harness.disk.open();
    life.settle();
    assert.deepEqual(proposed.value, { ok: true, value: { lastOffset: 2 } });
    assert.deepEqual(life.entries, [
      [1, "a"],
      [2, "b"],
    ]);
    assert.equal(life.lastOffset, 2);
  });

  test("uses one sync for all proposals that arrive during another", () => {
    const life = started(memoryDisk());
    life.harness.disk.hold("datasync");
    const first = life.propose("a");
    const others = ["b", "c", "d"].map((text) => life.propose(text));
    assert.equal(life.harness.disk.heldBack().length, 1);
    life.harness.release();
    life.settle();
    assert.ok(first.answered && !others.some(({ answered }) => answered));
    assert.equal(life.harness.disk.heldBack().length, 1);
    life.harness.release();
    life.settle();
    assert.ok(others.every(({ answered }) => answered));
    assert.deepEqual(life.texts(), ["a", "b", "c", "d"]);
  });

  test("rejects proposals for another term, and oversized ones", () => {
    const life = started(memoryDisk());
    const { harness } = life;
    const stale = harness.ask(raftNodeRef(), "propose", { term: 7, records: [new Uint8Array(1)] });
    const large = harness.ask(raftNodeRef(), "propose", {
      term: 1,
      records: [new Uint8Array(9 * 1024 * 1024)],
    });
    life.settle();
    assert.equal(stale.value.ok, false);
    assert.ok(!large.value.ok && large.value.fault === "tooLarge");
  });

  test("keeps all entries across restarts, with increasing terms", () => {
    const disk = memoryDisk();
    for (let run = 1; run <= 3; run++) {
      const life = started(disk);
      assert.equal(life.term, run);
      assert.equal(life.texts().length, (run - 1) * 2);
      life.propose(`run ${run}`);
      life.propose("again");
      if (run !== 2) life.close();
    }
    assert.deepEqual(started(disk).texts(), ["run 1", "again", "run 2", "again", "run 3", "again"]);
  });

  test("reads a log that is larger than one read, across segments", () => {
    const disk = memoryDisk();
    const life = started(disk, 64 * 1024);
    const texts = Array.from({ length: 40 }, (_, n) => `${n}:${"x".repeat(100_000)}`);
    for (const text of texts) life.propose(text);
    assert.ok(names(disk).filter((name) => name.endsWith(".log")).length > 10);
    const again = started(disk, 64 * 1024);
    assert.deepEqual(again.texts(), texts);
  });

  test("describes the quorum", () => {
    const life = started(memoryDisk());
    life.propose("a");
    const described = life.harness.ask(raftNodeRef(), "describeQuorum", {}).value;
    assert.equal(described.leaderId, 1);
    assert.equal(described.term, 1);
    assert.equal(described.highWatermark, 2);
    assert.deepEqual(described.voters[0]?.logEndOffset, 2);
  });
});

describe("a Raft node with a faulty disk", () => {
  for (const operation of ["write", "datasync"] as const) {
    test(`stops on EIO from ${operation}, without replying or retrying`, () => {
      const life = started(memoryDisk());
      life.harness.disk.failNext(operation, "EIO");
      const before = life.harness.disk.requests.length;
      const proposed = life.propose("a");
      assert.equal(proposed.answered, false);
      assert.match(life.harness.stopNodeReason ?? "", /metadata log cannot be written: EIO/);
      life.propose("b");
      life.settle(10_000);
      const after = life.harness.disk.requests.slice(before);
      assert.equal(after.filter((request) => request.startsWith("datasync")).length <= 1, true);
      assert.deepEqual(life.texts(), []);
    });
  }

  test("recovers the term from the log if its vote file is invalid and it's alone", () => {
    const disk = memoryDisk();
    started(disk).propose("a");
    damage(disk, "quorum-state", 0);
    const life = started(disk);
    assert.equal(life.term, 2);
    assert.deepEqual(life.texts(), ["a"]);
    assert.match(JSON.stringify(life.harness.logged), /not JSON/);
  });

  test("refuses to start with an invalid vote file if other voters have joined", () => {
    const disk = memoryDisk();
    const life = started(disk);
    life.propose("a");
    const voters = [1, 2].map((nodeId) => ({ nodeId, directoryId: null, endpoints: [] }));
    const place = { baseOffset: life.lastOffset + 1, epoch: 1, timestampMs: 0 };
    appendToLog(disk, votersBatch(place, voters));
    damage(disk, "quorum-state", 0);
    const again = new RaftLife(disk).follow();
    again.settle(5000);
    assert.equal(again.term, undefined);
    assert.match(again.harness.stopNodeReason ?? "", /not JSON/);
  });

  test("refuses to start if the log is damaged in the middle", () => {
    const disk = memoryDisk();
    const life = started(disk);
    for (const text of ["a", "b", "c"]) life.propose(text);
    damage(disk, "00000000000000000000.log", 200);
    const again = new RaftLife(disk).follow();
    again.settle(5000);
    assert.equal(again.term, undefined);
    assert.match(again.harness.stopNodeReason ?? "", /damaged/);
  });

  test("truncates a torn tail", () => {
    const disk = memoryDisk();
    const life = started(disk);
    life.propose("a");
    const sizeBytes = content(disk, "00000000000000000000.log").length;
    life.propose("b");
    const path = `${directory}/00000000000000000000.log`;
    disk.submit({ operation: "truncate", args: { path, size: sizeBytes + 30 } }, () => {});
    assert.deepEqual(started(disk).texts(), ["a"]);
  });
});

describe("metadata snapshots", () => {
  /** Writes five entries, with a snapshot after each of the last `count`. */
  function withSnapshots(disk: Disk, count: number): void {
    const life = started(disk);
    for (let n = 1; n <= 5; n++) {
      life.propose(`entry ${n}`);
      if (n > 5 - count) life.takeSnapshot();
    }
    life.propose("last");
    life.close();
  }
  const everything = ["entry 1", "entry 2", "entry 3", "entry 4", "entry 5", "last"];
  const snapshotsOf = (disk: Disk): string[] =>
    names(disk).filter((name) => name.endsWith(".checkpoint"));

  test("replace the log before them", () => {
    const disk = memoryDisk();
    withSnapshots(disk, 1);
    assert.deepEqual(snapshotsOf(disk), ["00000000000000000006-0000000001.checkpoint"]);
    const life = started(disk);
    assert.equal(life.snapshots, 1);
    assert.deepEqual(life.texts(), everything);
    assert.equal(life.propose("more").value.ok, true);
  });

  test("are deleted except for the newest two", () => {
    const disk = memoryDisk();
    withSnapshots(disk, 4);
    assert.equal(snapshotsOf(disk).length, 2);
    assert.deepEqual(started(disk).texts(), everything);
  });

  test("fall back to the previous one and the log if the newest is damaged", () => {
    for (const position of [0, 20, 100, 180]) {
      const disk = memoryDisk();
      withSnapshots(disk, 3);
      const newest = snapshotsOf(disk).at(-1)!;
      damage(disk, newest, position);
      const life = started(disk);
      assert.deepEqual(life.texts(), everything, `byte ${position}`);
      assert.ok(names(disk).includes(`${newest}.damaged`), "kept for investigation");
    }
  });

  /** Fails the next `times` reads of snapshots, although the files are intact. */
  function stumbling(disk: Disk, times: number): Disk {
    let left = times;
    return {
      submit(request, done) {
        const { operation, args } = request;
        const isMeant = operation === "read" && args.path.endsWith(".checkpoint");
        if (!isMeant || left === 0) return disk.submit(request, done);
        left -= 1;
        return failure("EIO", "once");
      },
    };
  }

  test("are skipped but kept if they're temporarily unreadable", () => {
    const disk = memoryDisk();
    withSnapshots(disk, 3);
    const before = snapshotsOf(disk);
    assert.deepEqual(started(stumbling(disk, 1)).texts(), everything);
    assert.deepEqual(snapshotsOf(disk), before);
  });

  test("prevent startup while a required one is temporarily unreadable", () => {
    const disk = memoryDisk();
    const life = started(disk, 200);
    for (let n = 1; n <= 20; n++) {
      life.propose(`entry ${n} ${"x".repeat(100)}`);
      life.takeSnapshot();
    }
    const again = new RaftLife(stumbling(disk, 2), { segmentBytes: 200 }).follow();
    again.settle(5000);
    assert.match(again.harness.stopNodeReason ?? "", /cannot be opened: EIO/);
    assert.equal(started(disk, 200).texts().length, 20);
  });

  test("are treated as damaged if truncated at any position", () => {
    const disk = memoryDisk();
    withSnapshots(disk, 2);
    const newest = snapshotsOf(disk).at(-1)!;
    const whole = content(disk, newest);
    const path = `${directory}/${newest}`;
    for (let size = 0; size < whole.length; size += 13) {
      disk.submit({ operation: "truncate", args: { path, size } }, () => {});
      const life = started(disk);
      assert.deepEqual(life.texts(), everything);
      const rename = { from: `${path}.damaged`, to: path };
      disk.submit({ operation: "rename", args: rename }, () => {});
      disk.submit({ operation: "write", args: { path, position: 0, chunks: [whole] } }, () => {});
    }
  });

  test("are required if the log has been trimmed", () => {
    const disk = memoryDisk();
    const life = started(disk, 200);
    for (let n = 1; n <= 20; n++) {
      life.propose(`entry ${n} ${"x".repeat(100)}`);
      life.takeSnapshot();
    }
    const logs = names(disk).filter((name) => name.endsWith(".log"));
    assert.ok(!logs.includes("00000000000000000000.log"), "the log has been shortened");
    for (const name of snapshotsOf(disk)) damage(disk, name, 30);
    const again = new RaftLife(disk, { segmentBytes: 200 }).follow();
    again.settle(5000);
    assert.equal(again.term, undefined);
    assert.match(again.harness.stopNodeReason ?? "", /begins at \d+ and there is no snapshot/);
  });

  test("restart a missing log at their end offset", () => {
    const disk = memoryDisk();
    withSnapshots(disk, 1);
    for (const name of names(disk)) {
      if (name.endsWith(".checkpoint") || name === "quorum-state") continue;
      disk.submit({ operation: "unlink", args: { path: `${directory}/${name}` } }, () => {});
    }
    const life = started(disk);
    assert.deepEqual(life.texts(), everything.slice(0, 5));
    assert.match(JSON.stringify(life.harness.logged), /a new log begins/);
    life.propose("after");
    assert.deepEqual(started(disk).texts(), [...everything.slice(0, 5), "after"]);
  });
});

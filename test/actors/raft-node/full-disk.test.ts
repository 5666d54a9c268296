// A Raft node with a full disk: which writes it still accepts, and how it reports the rest.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { DiskRequest } from "../../../src/runtime/ports.ts";
import { memoryDisk } from "../../../src/storage/memory-disk.ts";
import { directory, RaftLife, started } from "./raft-harness.ts";

function withoutRoomForVote(options: ConstructorParameters<typeof RaftLife>[1]): RaftLife {
  const life = new RaftLife(memoryDisk(), options).follow();
  life.harness.disk.failNext(
    ({ args }) => "path" in args && args.path.endsWith("quorum-state.tmp"),
    "ENOSPC",
  );
  life.settle();
  return life;
}

describe("a Raft node with a full disk", () => {
  test("ends its term, and starts another once there's room", () => {
    const life = started(memoryDisk());
    life.propose("kept");
    life.harness.disk.failNext(
      ({ operation, args }) => {
        return operation === "write" && "path" in args && args.path.endsWith(".log");
      },
      "ENOSPC",
      2,
    );
    const failed = life.propose("lost");
    assert.equal(failed.value.ok, false);
    assert.equal(life.term, undefined);
    assert.equal(life.propose("too early").value.ok, false);
    life.settle(2000);
    assert.equal(life.term, 2);
    assert.equal(life.propose("later").value.ok, true);
    assert.deepEqual(life.texts(), ["kept", "later"]);
    assert.equal(life.harness.stopNodeReason, undefined);
  });

  test("commits entries written before the disk filled up in the next term", () => {
    const life = started(memoryDisk());
    const { disk } = life.harness;
    disk.failNext("datasync", "ENOSPC", 2);
    const unsure = life.propose("written");
    assert.equal(unsure.value.ok, false, "the proposal must not be acknowledged");
    life.settle(2000);
    assert.deepEqual(life.texts(), ["written"]);
  });

  test("uses its spare room to write when other programs have filled the disk", () => {
    const life = started(memoryDisk());
    life.propose("a");
    const { disk } = life.harness;
    const takesNothing = ({ operation, args }: DiskRequest): boolean =>
      operation === "write" &&
      !disk.requests.includes(`unlink ${directory}/spare-room`) &&
      "path" in args;
    disk.failNext(takesNothing, "ENOSPC", Infinity);
    assert.equal(life.propose("b").value.ok, true);
    assert.deepEqual(life.texts(), ["a", "b"]);
    // There is room again.
    assert.ok(disk.requests.lastIndexOf(`create ${directory}/spare-room`) > 0);
  });

  test("doesn't lead a term whose vote it couldn't save, but leads the next", () => {
    const life = withoutRoomForVote({ listen: { host: "127.0.0.1", port: 0 } });
    assert.equal(life.term, undefined);
    life.settle(2000);
    assert.equal(life.term, 2);
  });

  test("starts without saving its vote if it has no peers", () => {
    const life = withoutRoomForVote({});
    assert.equal(life.term, 1);
    assert.equal(life.propose("a").value.ok, true);
  });
});

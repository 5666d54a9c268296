// Opening a partition on a full disk.

import { strict as assert } from "node:assert";
import { test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { DiskRequest } from "../../../src/runtime/ports.ts";
import { batchOf, DIRECTORY, partition, Stage } from "./stage.ts";

const takesRoom = new Set(["create", "write", "makeDirectory"]);

/** Fails the nth disk operation that needs space with ENOSPC. */
function withoutRoomAt(number: number): Stage {
  let seen = -1;
  const matches = ({ operation }: DiskRequest): boolean =>
    takesRoom.has(operation) && ++seen === number;
  return new Stage({ prepare: ({ disk }) => disk.failNext(matches, "ENOSPC") });
}

test("opens once there is room, whichever operation ran out of space", () => {
  let late = 0;
  for (let number = 0; ; number++) {
    const stage = withoutRoomAt(number);
    const { harness } = stage;
    const isOpen = harness.ask(partition, "opened", {}).value.ok;
    if (isOpen) break;
    late += 1;
    assert.equal(stage.produce(batchOf(["a"])).value.errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
    assert.equal(stage.fetch(0).errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
    harness.advance(2_000);
    assert.equal(harness.take("openedLate").length, 1);
    assert.equal(stage.produced(["b"]), 0, `operation ${number}`);
    // The directory's name must be synced, or a power failure could lose acknowledged records.
    const { requests } = harness.disk;
    const made = requests.indexOf(`makeDirectory ${DIRECTORY}`);
    assert.ok(made >= 0 && requests.lastIndexOf("syncDirectory /data") > made);
  }
  assert.ok(late >= 4, `${late} operations`);
});

test("stops retrying once the partition is closed or removed", () => {
  for (const end of ["close", "remove"] as const) {
    const stage = new Stage({ prepare: ({ disk }) => disk.failNext("makeDirectory", "ENOSPC") });
    assert.equal(stage.harness.ask(partition, "opened", {}).value.ok, false);
    assert.ok(stage.harness.ask(partition, end, {}).answered);
    const asked = stage.harness.disk.requests.length;
    stage.harness.advance(10_000);
    assert.equal(stage.harness.disk.requests.length, asked, end);
  }
});

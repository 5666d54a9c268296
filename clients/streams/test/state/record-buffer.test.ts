// The grace buffer returns records in timestamp order, even after a restart, and uses Kafka
// Streams' row format.

import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "../../src/index.ts";
import { MemoryBackend } from "../../src/state/backend.ts";
import { recordBuffer } from "../../src/state/buffer-stores.ts";
import { TaskState } from "../../src/state/task-state.ts";

const definition = recordBuffer("b", { key: text, value: text });
const place = { topic: "left", partition: 0, offset: 1 };

function record(key: string, value: string, timestamp: number) {
  return { key, value, timestamp, headers: [{ key: "h", value: Buffer.from("1") }] };
}

test("returns records ordered by timestamp, then key, then arrival", () => {
  const changes: string[] = [];
  const state = new TaskState({
    stores: [definition],
    backend: new MemoryBackend(),
    changed: (_, { key, value }) => {
      changes.push(`${Buffer.from(key).toString("hex")}=${value?.byteLength}`);
    },
  });
  const rows = state.rowsOf(definition);
  const surroundings = { rows, streamTimeMs: () => 0 };
  const buffer = definition.open(surroundings);
  const records = [
    record("b", "1", 20),
    record("a", "2", 20),
    record("c", "3", 5),
    record("a", "4", 20),
    record("a", "5", 21),
  ];
  for (const each of records.slice(0, 3)) buffer.add(each, place);
  assert.equal(changes[0], "0000000000000000146200000001=63");

  const reopened = definition.open(surroundings);
  for (const each of records.slice(3)) reopened.add(each, place);
  assert.deepEqual(reopened.take(4), []);
  const taken = reopened.take(20).map(({ value }) => value);
  assert.deepEqual(taken, ["3", "2", "4", "1"]);
  assert.deepEqual(reopened.take(20), []);
  assert.deepEqual(reopened.take(21)[0]?.headers[0]?.key, "h");
  assert.equal(reopened.latestMs, 21);
});

import { strict as assert } from "node:assert";
import { test } from "node:test";
import { Journal } from "../../../src/actors/coordinator/journal.ts";
import type { CoordinatorRecord } from "../../../src/actors/coordinator/records.ts";
import { partitionRef } from "../../../src/actors/partition/messages.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { recordsOf } from "../../../protocol/src/kafka/record-batch.ts";
import { bytes, text } from "../group/stage.ts";

const record = (name: string, size = 0): CoordinatorRecord => ({
  key: bytes(name),
  value: new Uint8Array(size),
});

/** Sets up a journal whose batches the test answers one by one. */
function stage() {
  const batches: string[][] = [];
  const settled: string[] = [];
  const timers: number[] = [];
  let nowMs = 0;
  const world = {
    wallMs: () => 1_700_000_000_000,
    monotonicMs: () => nowMs,
    standstills: () => 0,
    uint32: () => 0,
    bytes: (length: number) => new Uint8Array(length),
  };
  const out = {
    ask: (_to: unknown, _kind: unknown, { batch }: { batch: Uint8Array }) => {
      batches.push([...recordsOf(batch, 0)].map(({ key }) => text(key!)));
    },
    startTimer: (_name: unknown, delayMs: number) => void timers.push(delayMs),
    stopTimer: () => void timers.pop(),
    log: () => {},
  };
  const journal = new Journal(out, world, partitionRef("T", 0), { topic: "T" });
  const reply = {
    baseOffset: 0,
    logAppendTimeMs: -1,
    logStartOffset: 0,
    recordErrors: [],
    errorMessage: null,
  };
  const onSettled =
    (name: string) =>
    (errorCode: ErrorCode): void => {
      settled.push(errorCode === ErrorCode.NONE ? name : `${name} failed ${errorCode}`);
    };
  return {
    journal,
    batches,
    settled,
    timers,
    onSettled,
    pass: (ms: number) => {
      nowMs += ms;
    },
    append: (name: string, size = 0) => journal.append([record(name, size)], onSettled(name)),
    alone: (name: string, make: () => readonly CoordinatorRecord[] = () => [record(name)]) =>
      journal.appendAlone(make, onSettled(name)),
    answer: (errorCode: ErrorCode = ErrorCode.NONE) =>
      journal.appended(success({ ...reply, errorCode })),
  };
}

test("entries that arrive while a batch is in flight form the next batch, in order", () => {
  const { append, answer, batches, settled, journal } = stage();
  for (const name of ["a", "b", "c"]) append(name);
  assert.deepEqual(batches, [["a"]]);
  answer();
  assert.deepEqual([batches, settled], [[["a"], ["b", "c"]], ["a"]]);
  assert.ok(!journal.isIdle);
  answer();
  assert.deepEqual(settled, ["a", "b", "c"]);
  assert.ok(journal.isIdle);
});

test("builds an alone entry only after all earlier ones have settled", () => {
  const { append, alone, answer, batches, settled } = stage();
  append("a");
  append("b");
  let seen: string[] = [];
  alone("alone", () => {
    seen = [...settled];
    return [record("alone")];
  });
  append("c");
  answer();
  answer();
  assert.deepEqual(seen, ["a", "b"]);
  assert.deepEqual(batches, [["a"], ["b"], ["alone"]]);
  answer();
  assert.deepEqual(batches.at(-1), ["c"]);
});

test("settles an entry without records and writes nothing", () => {
  const { append, alone, answer, batches, settled } = stage();
  alone("nothing", () => []);
  assert.deepEqual([batches, settled], [[], ["nothing"]]);
  append("a");
  alone("nothing either", () => []);
  append("b");
  answer();
  assert.deepEqual(batches, [["a"], ["b"]]);
  assert.deepEqual(settled, ["nothing", "a", "nothing either"]);
});

test("an oversized entry doesn't fail the other entries in its batch", () => {
  const { append, answer, batches, settled, journal } = stage();
  for (const name of ["a", "b", "c", "large", "d", "e", "f"]) append(name);
  for (let at = 0; !journal.isIdle; at++) {
    answer(batches[at]!.includes("large") ? ErrorCode.MESSAGE_TOO_LARGE : ErrorCode.NONE);
  }
  const failed = `large failed ${ErrorCode.MESSAGE_TOO_LARGE}`;
  assert.deepEqual(settled, ["a", "b", "c", failed, "d", "e", "f"]);
});

test("fails all entries of a rejected batch, and still writes later ones", () => {
  const { append, answer, settled, journal } = stage();
  append("a");
  append("b");
  append("c");
  answer();
  answer(ErrorCode.NOT_ENOUGH_REPLICAS);
  append("d");
  journal.appended(failure("stopped", "it is gone"));
  const { COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR } = ErrorCode;
  assert.deepEqual(settled, [
    "a",
    `b failed ${COORDINATOR_NOT_AVAILABLE}`,
    `c failed ${COORDINATOR_NOT_AVAILABLE}`,
    `d failed ${NOT_COORDINATOR}`,
  ]);
});

test("limits the batch size, but allows a single larger entry", () => {
  const { append, answer, batches } = stage();
  append("first");
  append("large", 600_000);
  append("small");
  answer();
  assert.deepEqual(batches, [["first"], ["large"]]);
  answer();
  assert.deepEqual(batches.at(-1), ["small"]);
});

test("limits the number of entries that wait for a stuck disk", () => {
  const { append, settled, answer } = stage();
  for (let i = 0; i < 10_001; i++) append(String(i));
  assert.deepEqual(settled, []);
  append("too many");
  assert.deepEqual(settled, [`too many failed ${ErrorCode.COORDINATOR_NOT_AVAILABLE}`]);
  answer();
  answer();
  append("again");
  answer();
  assert.equal(settled.at(-1), "again");
});

test("an append from a callback queues behind earlier entries", () => {
  const { journal, append, answer, batches, onSettled } = stage();
  journal.append([record("a")], () => journal.append([record("after a")], onSettled("after a")));
  append("b");
  answer();
  assert.deepEqual(batches, [["a"], ["b", "after a"]]);
});

test("lingers briefly for recently answered clients when syncs are slow", () => {
  const { append, answer, pass, batches, timers, journal } = stage();
  append("a");
  append("b");
  append("c");
  pass(20);
  answer();
  assert.deepEqual(batches, [["a"], ["b", "c"]], "no lingering after a single entry");
  append("a");
  pass(20);
  answer();
  assert.deepEqual([batches.length, timers], [2, [2]]);
  append("b");
  assert.equal(batches.length, 2);
  append("c");
  assert.deepEqual([batches.at(-1), timers], [["a", "b", "c"], []]);
  pass(20);
  answer();
  append("a");
  assert.deepEqual([batches.at(-1), journal.isIdle], [["a", "b", "c"], false]);
  journal.due();
  assert.deepEqual(batches.at(-1), ["a"]);
});

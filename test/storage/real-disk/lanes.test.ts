import { strict as assert } from "node:assert";
import { test } from "node:test";
import { DiskLanes } from "../../../src/storage/real-disk/lanes.ts";

test("work for a blocked disk queues in its own lane and doesn't block other disks", () => {
  const lanes = new DiskLanes(["/a", "/b"], 2);
  const begun: string[] = [];
  const ends: (() => void)[] = [];
  const enter = (path: string): void =>
    lanes.of(path).copy((ended) => {
      begun.push(path);
      ends.push(ended);
    });
  for (const path of ["/a/1", "/a/2", "/a/3", "/b/1", "/elsewhere"]) enter(path);
  assert.deepEqual(begun, ["/a/1", "/a/2", "/b/1", "/elsewhere"]);
  ends[0]!();
  assert.deepEqual(begun.slice(4), ["/a/3"]);
});

test("a single root directory gets a single lane", () => {
  const lanes = new DiskLanes(["/a"], 2);
  assert.equal(lanes.of("/a/1"), lanes.of("/elsewhere"));
});

test("syncs leave half of the threads for writes", () => {
  const lane = new DiskLanes([], 4).of("/a");
  const begun: string[] = [];
  const ends: (() => void)[] = [];
  const noted = (name: string) => (ended: () => void) => {
    begun.push(name);
    ends.push(ended);
  };
  assert.equal(lane.isBusy, false);
  for (const name of ["sync 1", "sync 2", "sync 3"]) lane.wait(noted(name));
  for (const name of ["write 1", "write 2", "write 3"]) lane.copy(noted(name));
  assert.deepEqual(begun, ["sync 1", "sync 2", "write 1", "write 2"]);
  ends[0]!();
  assert.deepEqual(begun.slice(4), ["write 3"]);
  ends[1]!();
  assert.deepEqual(begun.slice(5), ["sync 3"]);
  for (const end of ends.slice(2)) end();
  assert.equal(lane.isBusy, false);
});

test("a name change doesn't queue behind syncs", () => {
  const lane = new DiskLanes([], 8).of("/a");
  const begun: string[] = [];
  const ends: (() => void)[] = [];
  const noted = (name: string) => (ended: () => void) => {
    begun.push(name);
    ends.push(ended);
  };
  for (let sync = 1; sync <= 6; sync++) lane.wait(noted(`sync ${sync}`));
  for (const name of ["create 1", "create 2", "create 3"]) lane.rename(noted(name));
  assert.deepEqual(begun.slice(4), ["create 1", "create 2"]);
  ends[4]!();
  assert.deepEqual(begun.slice(6), ["create 3"]);
  assert.equal(lane.isBusy, true);
});

test("deleted files are closed one at a time", () => {
  const lane = new DiskLanes([], 8).of("/a");
  const ends: (() => void)[] = [];
  for (let file = 0; file < 3; file++) lane.free((ended) => ends.push(ended));
  assert.equal(ends.length, 1);
  ends[0]!();
  assert.equal(ends.length, 2);
});

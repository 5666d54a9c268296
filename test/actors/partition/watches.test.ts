import { strict as assert } from "node:assert";
import { test } from "node:test";
import { frontDoorRef } from "../../../src/actors/front-door/messages.ts";
import { batchOf, partition, Stage } from "./stage.ts";

class Transcript {
  readonly stage: Stage;
  private readonly lines: string[] = [];

  constructor(stage = new Stage()) {
    this.stage = stage;
  }

  watch(workerIndex: number, afterOffset: number): void {
    const watcher = frontDoorRef(workerIndex);
    this.stage.harness.tell(partition, "watch", { watcher, readCommitted: false, afterOffset });
    this.note(`watch ${workerIndex} after ${afterOffset}`);
  }

  unwatch(workerIndex: number): void {
    const watcher = frontDoorRef(workerIndex);
    this.stage.harness.tell(partition, "unwatch", { watcher, readCommitted: false });
    this.note(`unwatch ${workerIndex}`);
  }

  produce(...values: string[]): void {
    this.stage.produce(batchOf(values));
    this.note(`produce ${values.length}`);
  }

  do(what: string, act: (stage: Stage) => void): void {
    act(this.stage);
    this.note(what);
  }

  private note(cause: string): void {
    this.lines.push(cause);
    for (const { who, args } of this.stage.harness.take("partitionReadable")) {
      const { fetchableEnd, bytes, errorCode } = args as Record<string, number>;
      const what = errorCode === 0 ? `end ${fetchableEnd}, ${bytes} bytes` : `error ${errorCode}`;
      this.lines.push(`  -> ${who.at(-1)}: ${what}`);
    }
  }

  is(...expected: string[]): void {
    assert.deepEqual(this.lines, expected);
  }
}

test("notifies once per advance, and at once if records are already available", () => {
  const it = new Transcript();
  it.watch(1, 0);
  it.produce("a");
  it.produce("b");
  it.watch(2, 1);
  it.watch(3, 2);
  it.unwatch(1);
  it.produce("c");
  it.is(
    "watch 1 after 0",
    "produce 1",
    "  -> 1: end 1, 70 bytes",
    "produce 1",
    "  -> 1: end 2, 70 bytes",
    "watch 2 after 1",
    "  -> 2: end 2, 70 bytes",
    "watch 3 after 2",
    "unwatch 1",
    "produce 1",
    "  -> 2: end 3, 70 bytes",
    "  -> 3: end 3, 70 bytes",
  );
});

test("sends one notification for records that are committed together", () => {
  const it = new Transcript();
  it.watch(1, 0);
  it.do("syncs are stuck", ({ harness }) => harness.disk.hold("datasync"));
  it.produce("a");
  it.produce("b");
  it.produce("c");
  it.do("one sync ends", ({ harness }) => harness.release(1));
  it.do("the next one ends", ({ harness }) => harness.release(1));
  it.is(
    "watch 1 after 0",
    "syncs are stuck",
    "produce 1",
    "produce 1",
    "produce 1",
    "one sync ends",
    "  -> 1: end 1, 70 bytes",
    "the next one ends",
    "  -> 1: end 3, 140 bytes",
  );
});

test("loses no wake-up between a read and the following watch", () => {
  const it = new Transcript();
  it.produce("a");
  // A reader has read up to offset 1, and another record arrives before its watch does.
  it.produce("b");
  it.watch(1, 1);
  it.is("produce 1", "produce 1", "watch 1 after 1", "  -> 1: end 2, 70 bytes");
});

test("moves an existing watch forward and back", () => {
  const it = new Transcript();
  it.produce("a");
  it.produce("b");
  it.watch(1, 2);
  it.watch(1, 0);
  it.watch(1, 2);
  it.produce("c");
  it.is(
    "produce 1",
    "produce 1",
    "watch 1 after 2",
    "watch 1 after 0",
    "  -> 1: end 2, 140 bytes",
    "watch 1 after 2",
    "produce 1",
    "  -> 1: end 3, 70 bytes",
  );
});

test("ends current and later watches on removal, close and failure", () => {
  const removed = new Transcript();
  removed.watch(1, 0);
  removed.do("remove", ({ harness }) => void harness.ask(partition, "remove", {}));
  removed.watch(2, 0);
  removed.is("watch 1 after 0", "remove", "  -> 1: error 3", "watch 2 after 0", "  -> 2: error 3");

  const closed = new Transcript();
  closed.watch(1, 0);
  closed.do("close", ({ harness }) => void harness.ask(partition, "close", {}));
  closed.watch(2, 0);
  closed.is("watch 1 after 0", "close", "  -> 1: error 6", "watch 2 after 0", "  -> 2: error 6");

  const failed = new Transcript();
  failed.watch(1, 0);
  failed.do("the disk fails", ({ harness }) => harness.disk.failNext("datasync", "EIO"));
  failed.produce("a");
  failed.watch(2, 0);
  failed.is(
    "watch 1 after 0",
    "the disk fails",
    "produce 1",
    "  -> 1: error 56",
    "watch 2 after 0",
    "  -> 2: error 56",
  );
});

test("keeps watches that arrive before the log is open", () => {
  const stage = new Stage({ prepare: ({ disk }) => disk.hold("create") });
  const it = new Transcript(stage);
  it.watch(1, 0);
  it.watch(2, 0);
  it.unwatch(2);
  it.produce("a");
  it.do("the log opens", ({ harness }) => harness.disk.open());
  it.is(
    "watch 1 after 0",
    "watch 2 after 0",
    "unwatch 2",
    "produce 1",
    "the log opens",
    "  -> 1: end 1, 70 bytes",
  );
});

test("notifies a watcher whose offset is past the end", () => {
  const it = new Transcript();
  it.produce("a");
  it.watch(1, 7);
  it.is("produce 1", "watch 1 after 7", "  -> 1: end 1, 0 bytes");
});

test("notifies watchers when the log start moves, even without new records", () => {
  const it = new Transcript();
  it.produce("a");
  it.produce("b");
  it.watch(1, 2);
  it.do("delete", ({ harness }) => void harness.ask(partition, "deleteRecords", { offset: 1 }));
  it.is("produce 1", "produce 1", "watch 1 after 2", "delete", "  -> 1: end 2, 0 bytes");
});

// Whoever wants to hear of records that come too late does, and can keep them.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { GroupedStream, LateRecord, TestDriverOptions, WindowedStream } from "../src/index.ts";
import {
  StreamsBuilder,
  TopologyTestDriver,
  hopping,
  session,
  sliding,
  text,
  tumbling,
} from "../src/index.ts";

const texts = { key: text, value: text };

type Group = GroupedStream<string, string>;

function grouped(count: (group: Group) => void, options?: TestDriverOptions) {
  const builder = new StreamsBuilder();
  count(builder.stream("in", texts).groupByKey());
  const driver = new TopologyTestDriver(builder.build(), options);
  const pipe = (timestamp: number) =>
    driver.pipe("in", { key: "a", value: `v${timestamp}`, timestamp });
  return { driver, pipe };
}

describe("late records", () => {
  test("are told with the window that they have missed, and by how much", () => {
    const heard: string[] = [];
    const onLate = ({ record, window, lateMs, place }: LateRecord<string, string>) => {
      const { start, end } = window;
      heard.push(
        `${record.value} [${start},${end}] ${lateMs} ms, ${place?.topic}@${place?.offset}`,
      );
    };
    const heardOf = (windowed: (all: Group) => Pick<WindowedStream<string, string>, "count">) => {
      const { driver, pipe } = grouped((all) => windowed(all).count());
      for (const timestamp of [4, 25, 4, 12]) pipe(timestamp);
      assert.equal(driver.droppedCount, heard.length);
      return heard.splice(0);
    };
    assert.deepEqual(
      heardOf((all) => all.windowedBy(tumbling(10, { grace: 5 }), { onLate })),
      ["v4 [0,10] 10 ms, in@2", "v12 [10,20] 0 ms, in@3"],
    );
    assert.deepEqual(
      heardOf((all) => all.windowedBy(hopping(10, { advance: 5, grace: 6 }), { onLate })),
      ["v4 [0,10] 9 ms, in@2", "v12 [5,15] 4 ms, in@3"],
    );
    assert.deepEqual(
      heardOf((all) => all.windowedBy(sliding(10), { onLate })),
      ["v4 [4,14] 10 ms, in@2", "v12 [12,22] 2 ms, in@3"],
    );
    assert.deepEqual(
      heardOf((all) => all.windowedBy(session(5), { onLate })),
      ["v4 [4,4] 15 ms, in@2", "v12 [12,12] 7 ms, in@3"],
    );
  });

  test("are told of streams that make a table together", () => {
    const heard: unknown[] = [];
    const { pipe } = grouped((all) =>
      all
        .cogroup((last: string, { value }) => value ?? last)
        .windowedBy(tumbling(10), { onLate: ({ record }) => heard.push(record.value) })
        .aggregate(() => "", { value: text }),
    );
    for (const timestamp of [4, 25, 5]) pipe(timestamp);
    assert.deepEqual(heard, ["v5"]);
  });

  test("can be kept with those that fail, as they were read", () => {
    const count = (all: Group) =>
      all.windowedBy(tumbling(10), { onLate: (late) => late.toDeadLetter() }).count();
    const { driver, pipe } = grouped(count, { deadLetterTopic: "dead" });
    for (const timestamp of [4, 25, 4]) pipe(timestamp);
    const [letter] = driver.read("dead", texts);
    assert.deepEqual([letter?.key, letter?.value, letter?.timestamp], ["a", "v4", 4]);
    const headers = new Map(letter?.headers.map(({ key, value }) => [key, String(value)]));
    assert.equal(headers.get("__streams.errors.exception"), "LateRecord");
    assert.equal(
      headers.get("__streams.errors.message"),
      "it came 15 ms after its window from 1970-01-01T00:00:00.000Z to 1970-01-01T00:00:00.010Z was closed",
    );
    assert.equal(headers.get("__streams.errors.offset"), "2");

    const nowhere = grouped(count, { onFailure: "continue" });
    for (const timestamp of [4, 25]) nowhere.pipe(timestamp);
    assert.throws(
      () => nowhere.pipe(4),
      /nowhere to keep it: name a topic, as { deadLetterTopic }/,
    );
  });

  test("cannot be kept once onLate has returned", () => {
    const all: LateRecord[] = [];
    const { pipe } = grouped((each) =>
      each.windowedBy(tumbling(10), { onLate: (late) => all.push(late) }).count(),
    );
    for (const timestamp of [4, 25, 4]) pipe(timestamp);
    assert.throws(() => all[0]?.toDeadLetter(), /after onLate had returned/);
  });
});

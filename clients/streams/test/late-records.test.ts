// `onLate` reports late records and can send them to the dead-letter topic.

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
  test("are reported with the window they missed and their lateness", () => {
    const reported: string[] = [];
    const onLate = ({ record, window, lateMs, place }: LateRecord<string, string>) => {
      const { start, end } = window;
      reported.push(
        `${record.value} [${start},${end}] ${lateMs} ms, ${place?.topic}@${place?.offset}`,
      );
    };
    const reportedBy = (
      windowed: (all: Group) => Pick<WindowedStream<string, string>, "count">,
    ) => {
      const { driver, pipe } = grouped((all) => windowed(all).count());
      for (const timestamp of [4, 25, 4, 12]) pipe(timestamp);
      assert.equal(driver.droppedCount, reported.length);
      return reported.splice(0);
    };
    assert.deepEqual(
      reportedBy((all) => all.windowedBy(tumbling(10, { grace: 5 }), { onLate })),
      ["v4 [0,10] 10 ms, in@2", "v12 [10,20] 0 ms, in@3"],
    );
    assert.deepEqual(
      reportedBy((all) => all.windowedBy(hopping(10, { advance: 5, grace: 6 }), { onLate })),
      ["v4 [0,10] 9 ms, in@2", "v12 [5,15] 4 ms, in@3"],
    );
    assert.deepEqual(
      reportedBy((all) => all.windowedBy(sliding(10), { onLate })),
      ["v4 [4,14] 10 ms, in@2", "v12 [12,22] 2 ms, in@3"],
    );
    assert.deepEqual(
      reportedBy((all) => all.windowedBy(session(5), { onLate })),
      ["v4 [4,4] 15 ms, in@2", "v12 [12,12] 7 ms, in@3"],
    );
  });

  test("are reported for cogroups", () => {
    const reported: unknown[] = [];
    const { pipe } = grouped((all) =>
      all
        .cogroup((last: string, { value }) => value ?? last)
        .windowedBy(tumbling(10), { onLate: ({ record }) => reported.push(record.value) })
        .aggregate(() => "", { value: text }),
    );
    for (const timestamp of [4, 25, 5]) pipe(timestamp);
    assert.deepEqual(reported, ["v5"]);
  });

  test("can be sent unchanged to the dead-letter topic", () => {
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
      "the record arrived 15 ms after its window from 1970-01-01T00:00:00.000Z to 1970-01-01T00:00:00.010Z closed",
    );
    assert.equal(headers.get("__streams.errors.offset"), "2");

    const nowhere = grouped(count, { onFailure: "continue" });
    for (const timestamp of [4, 25]) nowhere.pipe(timestamp);
    assert.throws(() => nowhere.pipe(4), /no topic to send it to; set deadLetterTopic/);
  });

  test("can't be dead-lettered after onLate has returned", () => {
    const all: LateRecord[] = [];
    const { pipe } = grouped((each) =>
      each.windowedBy(tumbling(10), { onLate: (late) => all.push(late) }).count(),
    );
    for (const timestamp of [4, 25, 4]) pipe(timestamp);
    assert.throws(() => all[0]?.toDeadLetter(), /after onLate had returned/);
  });
});

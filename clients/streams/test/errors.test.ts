// Failing records, and async operators.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { StreamsBuilder, StreamsError, text, TopologyTestDriver } from "../src/index.ts";
import type { ProcessorContext, Stream, TestDriverOptions } from "../src/index.ts";

function driving(
  make: (words: Stream<string, string>) => Stream<string, string>,
  options: TestDriverOptions = {},
): TopologyTestDriver {
  const builder = new StreamsBuilder();
  make(builder.stream("in", { key: text, value: text })).to("out", { value: text });
  return new TopologyTestDriver(builder.build(), options);
}
const valuesOf = (driver: TopologyTestDriver) => driver.read("out").map(({ value }) => value);

describe("a record that fails", () => {
  const failing = (words: Stream<string, string>) =>
    words.mapValues(({ value }) => {
      if (value === "bad") throw new Error("bad value");
      return value;
    });

  test("stops the application with an error that names the operator and the record", () => {
    const driver = driving(failing);
    driver.pipe("in", { key: "a", value: "good" });
    assert.throws(
      () => driver.pipe("in", { key: "a", value: "bad" }),
      (error: unknown) => {
        assert.ok(error instanceof StreamsError);
        assert.match(
          error.message,
          /^KSTREAM-MAPVALUES-0000000001 failed with the record in-0@1: bad/,
        );
        return true;
      },
    );
  });

  test("suggests onFailure if the record can't be parsed", () => {
    const builder = new StreamsBuilder();
    const broken = { serialize: text.serialize, deserialize: () => JSON.parse("{") as string };
    builder.stream("in", { key: text, value: broken }).to("out");
    assert.throws(
      () => new TopologyTestDriver(builder.build()).pipe("in", { value: "{" }),
      /record in-0@0: .*JSON.*\. To skip such records, set onFailure: "continue"; .*deadLetterTopic/,
    );
  });

  test("is skipped and dead-lettered if onFailure says continue", () => {
    const kinds: string[] = [];
    const driver = driving(failing, {
      onFailure: ({ kind }) => {
        kinds.push(kind);
        return "continue";
      },
      deadLetterTopic: "dead",
    });
    for (const value of ["one", "bad", "two"]) driver.pipe("in", { key: "a", value });
    assert.deepEqual(valuesOf(driver), ["one", "two"]);
    assert.deepEqual(kinds, ["processing"]);
    assert.equal(driver.droppedCount, 1);
    const [letter] = driver.read("dead", { key: text, value: text });
    assert.equal(letter?.value, "bad");
    const headers = new Map(letter?.headers.map(({ key, value }) => [key, String(value)]));
    assert.equal(headers.get("__streams.errors.offset"), "1");
  });
});

test("a failing punctuator isn't blamed on the previous unreadable record", () => {
  const builder = new StreamsBuilder();
  const timestampOf = (): number => {
    throw new Error("no time");
  };
  const init = (context: ProcessorContext): void => {
    context.schedule({ everyMs: 10, time: "wall-clock" }, () => {
      throw new Error("no tick");
    });
  };
  const stream = builder.stream("in", { key: text, value: text, timestampOf });
  stream.process({ create: () => ({ init, process() {} }) });
  const failures: string[] = [];
  const driver = new TopologyTestDriver(builder.build(), {
    onFailure: ({ kind, place }) => {
      failures.push(`${kind} ${place?.offset}`);
      return "continue";
    },
    deadLetterTopic: "dead",
  });
  driver.pipe("in", { value: "x" });
  driver.advanceWallClock(10);
  assert.deepEqual(failures, ["deserialization 0", "punctuation undefined"]);
  assert.equal(driver.read("dead", { key: text, value: text }).length, 1);
});

describe("async calls", () => {
  /** Async calls that the test finishes one by one, identified by their value. */
  class ManualCalls {
    readonly started: string[] = [];
    readonly #open = new Map<string, () => void>();
    readonly call = ({ value }: { value: string }): Promise<string> => {
      this.started.push(value);
      return new Promise((resolve) => this.#open.set(value, () => resolve(value.toUpperCase())));
    };
    end(value: string): void {
      this.#open.get(value)!();
    }
  }

  test("run concurrently for different keys and in order for the same key", async () => {
    const calls = new ManualCalls();
    const driver = driving((words) => words.mapAsync(calls.call, { concurrency: 2, value: text }));
    const all = [
      driver.pipeAsync("in", { key: "a", value: "a1" }),
      driver.pipeAsync("in", { key: "a", value: "a2" }),
      driver.pipeAsync("in", { key: "b", value: "b1" }),
      driver.pipeAsync("in", { key: "c", value: "c1" }),
    ];
    assert.deepEqual(calls.started, ["a1", "b1"]);
    calls.end("b1");
    await new Promise((resolve) => setImmediate(resolve));
    assert.deepEqual(calls.started, ["a1", "b1", "c1"]);
    calls.end("a1");
    await new Promise((resolve) => setImmediate(resolve));
    assert.deepEqual(calls.started, ["a1", "b1", "c1", "a2"]);
    calls.end("a2");
    calls.end("c1");
    await Promise.all(all);
    assert.deepEqual(valuesOf(driver), ["B1", "A1", "A2", "C1"]);
  });

  test("follow onFailure like other operators", async () => {
    const call = async ({ value }: { value: string }): Promise<string> => {
      if (value === "bad") throw new Error("no answer");
      return value;
    };
    const driver = driving((words) => words.mapAsync(call, { value: text }), {
      onFailure: "continue",
    });
    for (const value of ["one", "bad", "two"]) await driver.pipeAsync("in", { key: "a", value });
    assert.deepEqual(valuesOf(driver), ["one", "two"]);
    assert.equal(driver.droppedCount, 1);
  });
});

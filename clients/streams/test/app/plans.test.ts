// Decisions made before an application runs: its topics, its tasks, their assignment, and its
// settings.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { internalTopicsOf } from "../../src/app/internal-topics.ts";
import { keptTimesOf, offsetMetadata, partitionTimeOf } from "../../src/app/active-task.ts";
import { offsetResets, resolveSettings, transactionTimeoutOf } from "../../src/app/settings.ts";
import { partitionCountsOf, TaskPlans } from "../../src/app/task-plan.ts";
import { assignTasks } from "../../src/app/task-assignor.ts";
import { Streams, StreamsBuilder, text } from "../../src/index.ts";

const serdes = { key: text, value: text };

function joining(partitionCount?: number) {
  const builder = new StreamsBuilder();
  const table = builder.table("table", serdes);
  builder
    .stream("stream", { ...serdes, offsetReset: "latest" })
    .selectKey(({ value }) => value, { key: text })
    .repartition({ name: "by-value", ...(partitionCount !== undefined && { partitionCount }) })
    .join(table, (left) => left, { value: text })
    .to("out");
  return builder.build();
}
const countOf = (topic: string) =>
  new Map([
    ["table", 4],
    ["stream", 3],
  ]).get(topic);

describe("repartition topics", () => {
  test("get the partition count of the topics they're joined with", () => {
    const topology = joining();
    const counts = partitionCountsOf(topology, countOf);
    assert.equal(counts.get("by-value-repartition"), 4);
    const topics = internalTopicsOf(topology, "app", counts);
    const [repartition] = topics;
    assert.deepEqual([repartition!.name, repartition!.partitions], ["app-by-value-repartition", 4]);
    assert.equal(repartition!.configs["retention.ms"], "-1");
    assert.deepEqual(
      new TaskPlans(topology, "app", counts).all.map(({ id }) => id),
      ["0_0", "0_1", "0_2", "0_3", "1_0", "1_1", "1_2"].toSorted((a, b) => (a < b ? -1 : 1)),
    );
  });

  test("can't have a different partition count than the topics they're joined with", () => {
    assert.throws(
      () => partitionCountsOf(joining(2), countOf),
      /table \(4\), by-value-repartition \(2\)|by-value-repartition \(2\), table \(4\)/,
    );
  });

  test("are read from the beginning regardless of offsetReset", () => {
    const resetOf = offsetResets(joining(), "app", "none");
    const topics = ["app-by-value-repartition", "stream", "table"];
    assert.deepEqual(topics.map(resetOf), ["earliest", "latest", "none"]);
  });
});

describe("task assignment", () => {
  const tasks = ["0_0", "0_1", "0_2", "0_3"].map((id) => ({
    id,
    subtopology: 0,
    isStateful: true,
  }));
  const member = (id: string, owned: string[] = [], states: Record<string, number> = {}) => ({
    ...{ id, processId: id },
    owned: new Set(owned),
    states: new Map(Object.entries(states)),
  });
  const activeOf = (shared: ReturnType<typeof assignTasks>) =>
    Object.fromEntries([...shared].map(([id, { active }]) => [id, active]));

  test("moves only as many tasks as needed for balance", () => {
    const members = [member("a", ["0_0", "0_1", "0_2", "0_3"]), member("b")];
    assert.deepEqual(activeOf(assignTasks(tasks, members, { standbys: 0, lagMax: 10 })), {
      a: ["0_0", "0_1"],
      b: ["0_2", "0_3"],
    });
  });

  test("keeps a task in place until the target's state has caught up", () => {
    const owned = ["0_0", "0_1", "0_2", "0_3"];
    const states = { "0_0": 900, "0_1": 900, "0_2": 900, "0_3": 900 };
    const share = (there: Record<string, number>) => {
      const members = [member("a", owned, states), member("b", [], there)];
      return assignTasks(tasks, members, { standbys: 0, lagMax: 10 });
    };
    assert.deepEqual(share({}).get("b"), { active: [], standby: [], warmup: ["0_2", "0_3"] });
    assert.deepEqual(share({ "0_2": 895, "0_3": 5 }).get("b"), {
      active: ["0_2"],
      standby: [],
      warmup: ["0_3"],
    });
  });

  test("gives tasks only to members that read their topics during a rolling upgrade", () => {
    const before = { ...member("a", ["0_0"]), able: new Set(["0_0"]) };
    const shared = assignTasks(tasks, [before, member("b")], { standbys: 1, lagMax: 10 });
    assert.deepEqual(activeOf(shared), { a: ["0_0"], b: ["0_1", "0_2", "0_3"] });
    assert.deepEqual(shared.get("a")!.standby, []);
    const alone = assignTasks(tasks, [before], { standbys: 1, lagMax: 10 });
    assert.deepEqual(activeOf(alone), { a: ["0_0"] });
  });

  test("prefers the member with the most state, and puts standbys on other members", () => {
    const members = [
      member("a"),
      member("b", [], { "0_0": 9, "0_3": 5 }),
      member("c", [], { "0_0": 8 }),
    ];
    const shared = assignTasks(tasks, members, { standbys: 1, lagMax: 10 });
    assert.ok(shared.get("b")!.active.includes("0_0"));
    assert.ok(shared.get("c")!.standby.includes("0_0"));
    for (const { active, standby } of shared.values()) {
      assert.ok(!standby.some((task) => active.includes(task)));
    }
  });
});

test("offset metadata round-trips the partition time", () => {
  assert.equal(partitionTimeOf(offsetMetadata(1_700_000_000_123)), 1_700_000_000_123);
  for (const other of [undefined, "", "by hand", "////////////"]) {
    assert.equal(partitionTimeOf(other), -1);
  }
});

test("offset metadata stores operator times in the format of Kafka Streams", () => {
  const metadata = offsetMetadata(10, new Map([["w", 7]]));
  const written = ["02", "000000000000000a", "00000001", "00000001", "77", "0000000000000007"];
  assert.equal(Buffer.from(metadata, "base64").toString("hex"), written.join(""));
  assert.equal(partitionTimeOf(metadata), 10);
  const other = offsetMetadata(
    5,
    new Map([
      ["w", 9],
      ["v", -1],
    ]),
  );
  assert.deepEqual(
    [...keptTimesOf([metadata, undefined, other])],
    [
      ["w", 9],
      ["v", -1],
    ],
  );
  for (const unreadable of ["", "by hand", metadata.slice(0, 20), offsetMetadata(10)]) {
    assert.equal(keptTimesOf([unreadable]).size, 0);
  }
  const many = new Map(Array.from({ length: 100 }, (_, n) => [`a store with a long name ${n}`, n]));
  assert.equal(offsetMetadata(10, many), offsetMetadata(10));
});

test("rejects invalid settings by name", () => {
  assert.throws(() => resolveSettings({ applicationId: "a b" }), /applicationId must be 1 to 200/);
  const misspelt = { applicationId: "a", garantee: "exactly-once" };
  assert.throws(() => resolveSettings(misspelt), /no option garantee; did you mean guarantee\?/);
  const wrong: readonly [given: object, message: RegExp][] = [
    [{ offsetReset: "newest" }, /offsetReset has to be earliest, latest, none or by_duration/],
    [{ offsetReset: "by_duration:7d" }, /offsetReset has to be/],
    [
      { onError: "continue" },
      /onError has to be stop, restart or a function that returns one of them/,
    ],
    [
      { onFailure: "skip" },
      /onFailure has to be continue, fail or a function that returns one of them/,
    ],
  ];
  for (const [given, message] of wrong) {
    assert.throws(() => resolveSettings({ applicationId: "a", ...given }), message);
  }
  assert.ok(resolveSettings({ applicationId: "a", offsetReset: "by_duration:P7D" }));
});

test("the transaction timeout must exceed the commit interval", () => {
  const given = {
    applicationId: "a",
    guarantee: "exactly-once",
    commitIntervalMs: 60_000,
  } as const;
  assert.ok(transactionTimeoutOf(joining(), resolveSettings(given)) > 60_000);
  const options = { ...given, brokers: "localhost:9092", transactionTimeoutMs: 10_000 };
  assert.throws(() => new Streams(joining(), options), /must be greater than commitIntervalMs/);
});

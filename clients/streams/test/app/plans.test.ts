// What an application decides before it runs: its topics, its tasks, and who gets which.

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

describe("topics of an application", () => {
  test("have as many partitions as those that they are joined with", () => {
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

  test("cannot be given another number than what they are joined with", () => {
    assert.throws(
      () => partitionCountsOf(joining(2), countOf),
      /table \(4\), by-value-repartition \(2\)|by-value-repartition \(2\), table \(4\)/,
    );
  });

  test("are read from their beginning, whatever is said of others", () => {
    const resetOf = offsetResets(joining(), "app", "none");
    const topics = ["app-by-value-repartition", "stream", "table"];
    assert.deepEqual(topics.map(resetOf), ["earliest", "latest", "none"]);
  });
});

describe("tasks", () => {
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

  test("stay where they are, and move no more than is needed", () => {
    const members = [member("a", ["0_0", "0_1", "0_2", "0_3"]), member("b")];
    assert.deepEqual(activeOf(assignTasks(tasks, members, { standbys: 0, lagMax: 10 })), {
      a: ["0_0", "0_1"],
      b: ["0_2", "0_3"],
    });
  });

  test("stay until their state is where they are to go", () => {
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

  test("go to members that read their topics, while versions of an application take turns", () => {
    const before = { ...member("a", ["0_0"]), able: new Set(["0_0"]) };
    const shared = assignTasks(tasks, [before, member("b")], { standbys: 1, lagMax: 10 });
    assert.deepEqual(activeOf(shared), { a: ["0_0"], b: ["0_1", "0_2", "0_3"] });
    assert.deepEqual(shared.get("a")!.standby, []);
    const nobody = assignTasks(tasks, [before], { standbys: 1, lagMax: 10 });
    assert.deepEqual(activeOf(nobody), { a: ["0_0"] });
  });

  test("go to whoever has most of their state, and stand by elsewhere", () => {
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

test("the time of a partition is kept beside its offset", () => {
  assert.equal(partitionTimeOf(offsetMetadata(1_700_000_000_123)), 1_700_000_000_123);
  for (const other of [undefined, "", "by hand", "////////////"]) {
    assert.equal(partitionTimeOf(other), -1);
  }
});

test("times that operators keep are beside it, as Kafka Streams writes them", () => {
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

test("settings that cannot be meant are named", () => {
  assert.throws(
    () => resolveSettings({ applicationId: "a b" }),
    /applicationId has to be 1 to 200/,
  );
  const misspelt = { applicationId: "a", garantee: "exactly-once" };
  assert.throws(() => resolveSettings(misspelt), /no option garantee; did you mean guarantee\?/);
  const wrong: readonly [given: object, told: RegExp][] = [
    [{ offsetReset: "newest" }, /offsetReset has to be earliest, latest, none or by_duration/],
    [{ offsetReset: "by_duration:7d" }, /offsetReset has to be/],
    [{ onError: "continue" }, /onError has to be stop, restart or a function that says so/],
    [{ onFailure: "skip" }, /onFailure has to be continue, fail or a function that says so/],
  ];
  for (const [given, told] of wrong) {
    assert.throws(() => resolveSettings({ applicationId: "a", ...given }), told);
  }
  assert.ok(resolveSettings({ applicationId: "a", offsetReset: "by_duration:P7D" }));
});

test("a transaction may be open from one commit to the next", () => {
  const given = {
    applicationId: "a",
    guarantee: "exactly-once",
    commitIntervalMs: 60_000,
  } as const;
  assert.ok(transactionTimeoutOf(joining(), resolveSettings(given)) > 60_000);
  const options = { ...given, brokers: "localhost:9092", transactionTimeoutMs: 10_000 };
  assert.throws(() => new Streams(joining(), options), /has to be more than commitIntervalMs/);
});

// Condensed changes, past states and the health sentence, from made-up events.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { GroupAssigned, HistoryEvent } from "../../protocol/src/kafka/history-event.ts";
import { changesOf } from "../../src/reports/changes.ts";
import type { ClusterHealth } from "../../src/reports/health.ts";
import { groupAt, nodesAt, settingsAt } from "../../src/reports/past-state.ts";
import { lagGrowthOf, latest, sampleAt } from "../../src/reports/series.ts";
import { verdictOf } from "../../src/reports/verdict.ts";
import { NO_LEADER } from "../../src/reports/voters.ts";
import { RecentChanges } from "../../src/rest/routes/history/recent-changes.ts";

const led = (
  atMs: number,
  topic: string,
  before: number | null,
  after: number | null,
): HistoryEvent => ({
  ...{ what: "partitions", topic, partitions: "0-1", atMs, offset: atMs, leader: [before, after] },
  inSync: [before === null ? [] : [1, 2], after === null ? [] : before === null ? [1, 2] : [2]],
  replicas: [before === null ? [] : [1, 2], after === null ? [] : [1, 2]],
});
const set = (
  atMs: number,
  key: string,
  ...value: [string | null, string | null]
): HistoryEvent => ({ what: "setting", of: "topic", name: "t", key, value, atMs, offset: atMs });
const began = (atMs: number, generation: number): HistoryEvent => ({
  ...{ what: "rebalance", group: "g", generation, cause: "member joined", atMs },
  ...{ client: "app", member: "m", host: "", reason: null, topics: [] },
});
const ended = (atMs: number, generation: number, members = 1): HistoryEvent => ({
  ...{ what: "shared", group: "g", generation, members, atMs },
  ...{ tookMs: 5, changes: [], changeCount: 0, halfMs: null, last: [] },
});
const linesOf = (events: readonly HistoryEvent[]) =>
  changesOf(events).map(({ severity, subject, sentence }) => `${severity} ${subject}: ${sentence}`);

describe("changes", () => {
  const names = Array.from({ length: 500 }, (_, at) => `t${at}`);

  it("merges many new topics, and all partitions that one stop affected", () => {
    const events = [
      ...names.map((name, at) => led(at, name, null, 1)),
      ...names.map((name) => led(900, name, 1, 2)),
    ];
    assert.deepEqual(linesOf(events), [
      "info 500 topics: created: t0, t1, t2 and 497 more",
      "warn 1000 partitions of 500 topics: node 2 now leads 1000 of them; node 1 is no longer in sync",
    ]);
  });

  it("counts a new topic's settings as part of its creation, and marks a lost leader", () => {
    const events = [
      set(1, "a", null, "1"),
      led(1, "t", null, 1),
      set(2, "a", "1", "2"),
      led(3, "t", 1, -1),
    ];
    assert.deepEqual(
      changesOf(events).map(({ kind, severity, eventCount }) => [kind, severity, eventCount]),
      [
        ["topics", "info", 2],
        ["settings", "info", 1],
        ["partitions", "bad", 1],
      ],
    );
  });

  it("merges a node's start with its readiness", () => {
    const node = (atMs: number, is: "away" | "starting" | "serving"): HistoryEvent => ({
      what: "node",
      node: 2,
      is,
      atMs,
    });
    assert.deepEqual(linesOf([node(1, "away"), node(1_000, "starting"), node(3_000, "serving")]), [
      "warn node 2: unavailable: clients are sent to other nodes",
      "info node 2: started, and was serving clients after 2 s",
    ]);
  });

  it("merges rebalances in quick succession", () => {
    assert.deepEqual(
      linesOf([
        began(1, 0),
        ended(2, 1),
        began(3, 1),
        ended(4, 2, 2),
        began(90_000, 2),
        ended(990_000, 3, 0),
      ]),
      [
        "info g: rebalanced 2 times, first because app joined; now 2 members",
        "info g: rebalanced in 5 ms because app joined; no members left",
      ],
    );
  });

  it("caches each event once, and keeps a bounded number of changes", () => {
    const recent = new RecentChanges(0, false);
    const settings = (from: number) =>
      Array.from({ length: 1_500 }, (_, at) => set(from + at, "a", null, "1"));
    assert.equal(recent.add(settings(1), 1_101).length, 1_500);
    assert.equal(recent.add(settings(1_101), 9_000).length, 1_100);
    recent.add([set(9_000, "a", null, "1")], 9_000);
    const { changes, isCut, completeSinceMs } = recent.read();
    assert.deepEqual([changes.length, isCut, completeSinceMs], [2_001, true, 601]);
  });
});

describe("past states", () => {
  const valuesAt = (
    atMs: number,
    events: readonly HistoryEvent[],
    now: Record<string, string> = {},
  ) =>
    settingsAt(events, atMs, new Map(Object.entries(now)))?.map(
      ({ name, value }) => `${name}=${value}`,
    );

  it("undoes later changes of settings", () => {
    const events = [set(10, "a", "1", "2"), set(20, "a", "2", null), set(30, "b", null, "3")];
    assert.deepEqual(valuesAt(5, events, { b: "3", old: "0" }), ["a=1", "old=0"]);
    assert.deepEqual(valuesAt(25, events, { b: "3" }), []);
  });

  it("keeps the settings of a deleted topic apart from those of its successor", () => {
    const events = [
      set(1, "a", null, "1"),
      led(1, "t", null, 1),
      led(10, "t", 1, null),
      set(20, "b", null, "2"),
      led(20, "t", null, 1),
    ];
    assert.deepEqual(valuesAt(5, events, { b: "2" }), ["a=1"]);
    assert.deepEqual(valuesAt(25, events, { b: "2" }), ["b=2"]);
    assert.equal(valuesAt(5, events.slice(2), { b: "2" }), undefined);
  });

  it("takes a node's state from its previous change, its next one, or the present", () => {
    const events: HistoryEvent[] = [
      { what: "node", node: 1, is: "away", atMs: 5 },
      { what: "node", node: 2, is: "away", atMs: 20 },
      { what: "node", node: 4, is: "starting", atMs: 30 },
    ];
    const now = [1, 2, 3, 4].map((nodeId) => ({ nodeId, isFenced: false }));
    assert.deepEqual(
      nodesAt(events, 10, now).map(({ node, is }) => `${node} ${is}`),
      ["1 away", "2 serving", "3 serving"],
    );
  });

  it("returns an assignment only if the history proves it", () => {
    const assigned: GroupAssigned = {
      what: "assigned",
      group: "g",
      generation: 1,
      atMs: 20,
      members: [],
    };
    const events = [began(10, 0), ended(20, 1)];
    const gapAt = (...args: Parameters<typeof groupAt>) => groupAt(...args).gap ?? "known";
    assert.equal(gapAt(events, 25, assigned, []), "known");
    assert.match(gapAt(events, 15, undefined, []), /^No earlier rebalance/);
    assert.match(gapAt(events, 25, undefined, []), /older than/);
    assert.match(gapAt(events, 25, { ...assigned, members: null }, []), /too large/);
    assert.match(gapAt(events, 25, assigned, [2]), /^Node 2 isn't responding/);
    assert.equal(gapAt([...events, began(30, 1)], 25, assigned, [2]), "known");
    assert.match(gapAt([...events, began(30, 4)], 25, assigned, []), /history is unavailable/);
    assert.equal(groupAt([...events, began(30, 1)], 35, assigned, []).rebalance?.atMs, 30);
  });

  it("never reads a sample that was taken after the moment", () => {
    const curves = { span: "hour", untilMs: 30_000, values: { lag: [1, 2, 3] } } as const;
    assert.deepEqual(
      [9_999, 29_999, 30_000, 31_000].map((atMs) => sampleAt(curves, "lag", atMs)),
      [null, 2, 3, 3],
    );
  });
});

it("measures the growth of the lag over its latest samples", () => {
  const curves = {
    span: "hour",
    untilMs: 0,
    values: { lag: [900, null, 100, 150, 300, null] },
  } as const;
  assert.deepEqual(
    [5, 2].map((steps) => lagGrowthOf(latest(curves, steps))),
    [10, null],
  );
});

it("sums up the health with the worst problem first", () => {
  const healthy: ClusterHealth = {
    ...{ brokers: 3, fenced: 0, down: [], silent: [], topics: [], partitions: 6, notPreferred: 0 },
    ...{ offline: [], lacking: [], problems: [], warnings: [] },
  };
  const said = (health: Partial<ClusterHealth>) =>
    Object.values(verdictOf({ ...healthy, ...health })).join(" ");
  assert.match(said({}), /^ok The cluster is healthy: all 3 nodes are up/);
  assert.match(
    said({ down: [2], lacking: ["t-0"] }),
    /^warn Every partition has a leader, but node 2 is down and 1 partition has replicas out of sync. Start node 2/,
  );
  assert.match(said({ silent: [1, 3] }), /^warn Nodes 1, 3 are not responding/);
  assert.match(
    said({ down: [2], offline: ["t-0"] }),
    /^bad 1 partition can't be read or written, and node 2 is down/,
  );
  assert.match(
    said({ problems: [NO_LEADER] }),
    /^bad The metadata quorum has no leader.*\. Start a majority/,
  );
  assert.equal(said({ problems: ["a disk is full; free it"] }), "warn A disk is full. Free it.");
});

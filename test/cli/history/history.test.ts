// The text of `gofka history` and `gofka groups explain`: episodes, lag, times and past states.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { byCause, sentenceOf, summaryOf } from "../../../src/reports/event-sentences.ts";
import type { Episode } from "../../../src/reports/group-explanation.ts";
import { reportText } from "../../../src/cli/verbs/groups/explain-text.ts";
import { episodesOf, lagSentences } from "../../../src/reports/group-explanation.ts";
import { momentOf, momentText } from "../../../src/cli/frame/times.ts";
import { partitionsAt } from "../../../src/reports/past-state.ts";
import type { HistoryEvent, MemberChange } from "../../../protocol/src/kafka/history-event.ts";

const who = (number: number) => ({
  client: `billing-${number}`,
  member: `billing-${number}-id`,
  host: `/10.0.0.${number}`,
});

function rebalance(atMs: number, number: number, cause = "member left"): HistoryEvent {
  const about = { what: "rebalance", group: "billing", generation: 1, cause } as const;
  return { ...about, ...who(number), reason: null, topics: [], atMs };
}

type Over = { readonly took?: number; readonly slow?: number; readonly members?: number };

function shared(
  atMs: number,
  changes: readonly (readonly [number, MemberChange["did"]])[],
  { took = 600, slow, members = 20 }: Over = {},
): HistoryEvent {
  return {
    ...{
      what: "shared",
      group: "billing",
      generation: 2,
      tookMs: took,
      members,
      atMs,
      halfMs: 300,
    },
    changes: changes.map(([number, did]) => ({ ...who(number), did })),
    changeCount: changes.length,
    last: slow === undefined ? [] : [{ ...who(slow), afterMs: took }],
  };
}

describe("rebalance episodes", () => {
  it("recognizes a rolling deploy, names the slow member and suggests fixes", () => {
    const events = Array.from({ length: 20 }, (_, at) => {
      const moves = [
        [at, "left"],
        [at, "joined"],
      ] as const;
      const over = at % 5 === 0 ? { took: 6_000, slow: 7 } : {};
      return [rebalance(at * 20_000, at), shared(at * 20_000 + 6_000, moves, over)];
    }).flat();
    const [deploy, ...others] = episodesOf(events);
    assert.deepEqual([others.length, deploy!.rebalances], [0, 20]);
    const text = deploy!.what.join(" ");
    assert.match(text, /^20 members left and 20 joined, one after another, .* rolling deploy/);
    assert.match(text, /rebalanced 20 times\. It now has 20 members\./);
    assert.match(text, /had to wait for billing-7 on 10\.0\.0\.7 \(24 s in 4 rebalances\)\.$/);
    assert.match(deploy!.advice[0]!, /group\.instance\.id/);
    assert.match(deploy!.advice[1]!, /Make billing-7 .* max\.poll\.records/);
  });

  it("doesn't blame a deploy when the group is too large to store", () => {
    const reason = "the record is larger than max.message.bytes";
    const failed = (atMs: number) => ({ ...rebalance(atMs, 0, "assignment not stored"), reason });
    const moves = [1, 2].flatMap((at) => [[at, "joined"] as const, [at, "left"] as const]);
    const events = [rebalance(0, 1, "member joined"), failed(1), failed(2), shared(3, moves)];
    const [{ what, advice }] = episodesOf(events) as [Episode];
    assert.match(
      what[0]!,
      /^The assignment couldn't be written to __consumer_offsets: the record is/,
    );
    assert.doesNotMatch([...what, ...advice].join(" "), /deploy|group\.instance\.id/);
  });

  it("reports a dead process first, without blaming a deploy or a slow poll", () => {
    const moves = [1, 2].flatMap((at) => [[at + 2, "joined"] as const, [at, "timed out"] as const]);
    const events = [
      rebalance(0, 3, "member joined"),
      shared(43_000, moves, { took: 43_000, slow: 7, members: 3 }),
      shared(
        60_000,
        [3, 4].map((at) => [at, "left"] as const),
      ),
    ];
    const [{ what, advice }] = episodesOf(events) as [Episode];
    assert.match(what[0]!, /^billing-1 on .*, billing-2 on .* may have died/);
    assert.match(advice[0]!, /^Check whether/);
    const all = [...what, ...advice, sentenceOf(events[1]!)].join(" ");
    assert.doesNotMatch(all, /deploy|max\.poll\.records|billing-7/);
  });

  it("reports a dead process while its rebalance is still in progress", () => {
    const [{ what }] = episodesOf([rebalance(0, 1, "session expired")]) as [Episode];
    assert.match(what[0]!, /^billing-1 on .* may have died/);
  });

  it("doesn't ask a member that has just joined to poll more often", () => {
    const events = [rebalance(0, 1), shared(3_000, [[2, "joined"]], { took: 3_000, slow: 2 })];
    assert.deepEqual(episodesOf(events)[0]!.advice, []);
  });

  it("names a member that is repeatedly among the last to rejoin", () => {
    const events = Array.from({ length: 10 }, (_, at) => {
      const over = shared(at * 20_000 + 5_000, [[at, "left"]], { took: 500 });
      const last = [at + 20, at % 5 === 0 ? 40 : 7].map((number) => ({
        ...who(number),
        afterMs: 500,
      }));
      return [rebalance(at * 20_000, at), { ...over, last } as HistoryEvent];
    }).flat();
    const [episode] = episodesOf(events);
    assert.match(
      episode!.what.join(" "),
      /billing-7 on 10\.0\.0\.7 was among the last .* 8 of 10 times\./,
    );
    assert.match(episode!.advice.join(" "), /Make billing-7 on 10\.0\.0\.7 poll more often/);
  });

  it("splits events hours apart into episodes, each with its cause", () => {
    const episodes = episodesOf([
      rebalance(0, 1, "session expired"),
      shared(1_000, [[1, "timed out"]], { members: 2 }),
      rebalance(7_200_000, 2, "subscription changed"),
      shared(7_201_000, [[2, "reads other topics"]], { members: 2 }),
    ]);
    assert.deepEqual(
      episodes.map(({ fromMs }) => fromMs),
      [7_200_000, 0],
    );
    assert.match(
      episodes[0]!.what[0]!,
      /because billing-2 on 10\.0\.0\.2 changed its subscription/,
    );
    assert.match(episodes[1]!.what[0]!, /^billing-1 on 10\.0\.0\.1 stopped sending heartbeats/);
    assert.match(episodes[1]!.advice.join(" "), /Close consumers/);
  });

  it("escapes control characters and wraps lines", () => {
    const lately = [{ from: "1", to: "2", rebalances: 1, what: ["\u001b[2J gone"], advice: [] }];
    const text = reportText(
      { group: "a\nb", state: "Stable", now: "x ".repeat(60), slowest: null, lately },
      40,
    );
    assert.ok(!text.includes("\u001b") && text.startsWith("a\\u000ab is Stable."));
    assert.ok(text.split("\n").every((line) => line.length <= 40));
  });
});

describe("lag over the last hour", () => {
  const curves = (lag: readonly (number | null)[]) =>
    ({ span: "hour", untilMs: 0, values: { lag, read: lag.map(() => 100) } }) as const;

  it("describes whether the group keeps up, falls behind or catches up", () => {
    assert.deepEqual(lagSentences(undefined), []);
    assert.match(lagSentences(curves([null, 3, 8, 0]))[0]!, /has kept up/);
    assert.match(lagSentences(curves([0, 9_000, 10]))[0]!, /keeping up now.*9000 records behind/);
    assert.match(lagSentences(curves([10, 4_000, 9_000]))[0]!, /falling behind: 9000 records now/);
    assert.match(
      lagSentences(curves([9_000, 8_000, 5_000]))[0]!,
      /5000 records behind and catching up/,
    );
  });
});

describe("momentOf", () => {
  const noon = new Date(2027, 0, 31, 12, 0, 0).getTime();

  it("parses a time of day, an age or a date", () => {
    assert.equal(momentOf("--at", "10:30", noon), noon - 5_400_000);
    assert.equal(momentOf("--at", "13:00", noon), noon - 23 * 3_600_000);
    assert.equal(momentOf("--at", "90m", noon), noon - 5_400_000);
    assert.equal(momentOf("--at", "2027-01-31T08:00:00Z", noon), Date.UTC(2027, 0, 31, 8));
    assert.equal(momentText(noon - 60_000, noon, true), "11:59:00");
    for (const bad of ["25:00", "10:75", "yesterday", ""]) {
      assert.throws(() => momentOf("--at", bad, noon), /--at/, bad);
    }
  });
});

describe("changes with one cause", () => {
  const lost = (atMs: number, topic: string, leader: number): HistoryEvent => ({
    ...{ what: "partitions", topic, partitions: "0-1", atMs, because: "node 1 does not answer" },
    leader: [1, leader],
    inSync: [[1, 2], [2]],
    replicas: [
      [1, 2],
      [1, 2],
    ],
  });

  it("merges them into one line that names leaderless partitions", () => {
    const events = ["a", "b", "c", "d"].map((topic, at) => lost(at, topic, at === 0 ? -1 : 2));
    assert.deepEqual(byCause(events).map(summaryOf), [
      {
        about: "8 partitions of 4 topics",
        what: "no leader for a:0-1; node 2 now leads 6 of them; node 1 is no longer in sync",
      },
    ]);
  });

  it("keeps the order of each partition's changes", () => {
    const events = [lost(0, "a", 2), { ...lost(1, "b", 3), because: "another" }, lost(2, "b", 2)];
    assert.deepEqual(byCause(events).flat(), events);
  });

  it("starts a new line for a repeated or much later change", () => {
    assert.equal(byCause([lost(0, "a", 2), lost(1, "b", 2), lost(2, "a", 2)]).length, 2);
    assert.equal(byCause([lost(0, "a", 2), lost(3_600_000, "b", 2)]).length, 2);
  });
});

describe("the state at a past time", () => {
  const change = (
    atMs: number,
    from: number | null,
    to: number | null,
    partitions = "0-1",
  ): HistoryEvent => ({
    ...{ what: "partitions", topic: "orders", partitions, atMs },
    leader: [from, to],
    inSync: [from === null ? [] : [from], to === null ? [] : [to]],
    replicas: [[1], [1]],
  });
  const leadersAt = (atMs: number, events: readonly HistoryEvent[]) => {
    const now = [{ partition: 0, leader: 9, inSync: [9] }];
    return partitionsAt(events, atMs, now).map(({ leader, by }) => [leader, by?.atMs]);
  };

  it("uses the previous change, then the next one, then the current state", () => {
    const events = [change(10, null, 1), change(20, 1, 2), change(30, 1, 3, "1")];
    assert.deepEqual(leadersAt(25, events), [
      [2, 20],
      [2, 20],
    ]);
    assert.deepEqual(leadersAt(5, events), [
      [null, undefined],
      [null, undefined],
    ]);
    assert.deepEqual(leadersAt(15, events.slice(1)), [
      [1, undefined],
      [1, undefined],
    ]);
    assert.deepEqual(leadersAt(15, []), [[9, undefined]]);
  });

  it("describes a lost leader and a deletion", () => {
    assert.equal(sentenceOf(change(1, 1, -1)).split(":")[0], "no leader (was node 1)");
    assert.equal(sentenceOf(change(1, 2, null)), "deleted");
  });
});

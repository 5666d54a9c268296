// Tests which histories the group checkers accept and reject.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { checkCommitted } from "../src/checkers/group-commits.ts";
import { OwnershipChecker } from "../src/checkers/group-ownership.ts";
import { GroupHistory } from "../src/workload/groups/history.ts";
import type { Commit } from "../src/workload/groups/history.ts";
import { Verdict } from "../src/core/verdict.ts";

describe("the committed offset checker", () => {
  function told(offset: number | undefined, askedAtMs: number, commits: readonly Commit[]) {
    const verdict = new Verdict(() => 0);
    const group = new GroupHistory("g");
    group.commits.set("t-0", [...commits]);
    checkCommitted(verdict, group, { key: "t-0", offset }, askedAtMs);
    return verdict.violation === undefined;
  }
  const commit = (offset: number, sentAtMs: number, settledAtMs: number, outcome = "ok") =>
    ({ offset, sentAtMs, settledAtMs, outcome }) as Commit;

  it("accepts the last acknowledged commit, or one that was in flight", () => {
    const commits = [commit(5, 0, 1), commit(7, 2, 10)];
    assert.ok(told(5, 1.5, commits));
    assert.ok(told(5, 9, commits));
    assert.ok(told(7, 9, commits));
    assert.ok(told(7, 11, commits));
    assert.ok(!told(5, 11, commits), "gone back");
    assert.ok(!told(undefined, 11, commits), "lost");
    assert.ok(!told(6, 11, commits), "never committed");
    assert.ok(told(undefined, 0.5, commits));
  });

  it("accepts a commit without a response at any time, but never a rejected one", () => {
    const commits = [commit(3, 0, 1, "unknown"), commit(5, 2, 3)];
    assert.ok(told(3, 4, commits));
    assert.ok(told(5, 4, commits));
    assert.ok(!told(9, 4, [commit(5, 2, 3), commit(9, 3, 4, "refused")]));
  });
});

const isFine = ({ violation }: Verdict): boolean => violation === undefined;

const SESSION_MS = 1_000;

describe("the ownership checker", () => {
  const t0 = { topic: "t", partition: 0 };
  const member = (memberId: string, generationId: number) => {
    return { memberId, generationId, groupInstanceId: null };
  };
  function stage() {
    let nowMs = 0;
    const verdict = new Verdict(() => nowMs);
    const group = new GroupHistory("g");
    const kind = { protocol: "classic", sessionTimeoutMs: SESSION_MS } as const;
    const checker = () => new OwnershipChecker(verdict, group, kind, () => nowMs);
    return { verdict, group, a: checker(), b: checker(), at: (ms: number) => void (nowMs = ms) };
  }

  it("rejects two owners of a partition in one generation", () => {
    const { verdict, a, b } = stage();
    a.decided(member("a", 1), [], [t0], 0);
    b.decided(member("b", 1), [], [], 0);
    assert.ok(isFine(verdict));
    b.decided(member("b", 1), [], [t0], 0);
    assert.equal(verdict.violation?.invariant, "a partition has one owner in a generation");
  });

  it("accepts a second owner after the first one's session expires, because generations may restart", () => {
    for (const silentMs of [SESSION_MS, SESSION_MS + 1]) {
      const { verdict, a, b, at } = stage();
      a.decided(member("a", 1), [], [t0], 0);
      at(100);
      a.alive(member("a", 1), 99);
      at(100 + silentMs);
      b.decided(member("b", 1), [], [t0], 100 + silentMs);
      assert.equal(isFine(verdict), silentMs > SESSION_MS);
    }
  });

  it("rejects an assignment while a live member still holds the partition", () => {
    const { verdict, a, b, at } = stage();
    a.decided(member("a", 1), [], [t0], 0);
    a.granted([t0]);
    at(10);
    b.decided(member("b", 2), [], [t0], 10);
    a.alive(member("a", 1), 5);
    assert.ok(isFine(verdict), "it was asked before");
    a.alive(member("a", 1), 15);
    assert.match(verdict.violation!.invariant, /reassigned only after it's revoked/);
  });

  it("accepts an assignment after the previous owner has released the partition or left", () => {
    const { verdict, a, b, at } = stage();
    a.decided(member("a", 1), [], [t0], 0);
    a.granted([t0]);
    at(5);
    a.released([t0]);
    at(10);
    b.decided(member("b", 2), [], [t0], 10);
    a.decided(member("a", 2), [], [], 10);
    a.alive(member("a", 2), 15);
    assert.equal(verdict.violation, undefined);
  });

  it("accepts an older assignment that arrives late", () => {
    const { verdict, a, b, at } = stage();
    at(5);
    a.decided(member("a", 2), [], [t0], 4);
    a.granted([t0]);
    at(10);
    b.decided(member("b", 1), [], [t0], 1);
    a.alive(member("a", 2), 15);
    assert.ok(isFine(verdict));
  });

  it("uses request times to tell a recreated group from the old one", () => {
    for (const isLateFirst of [true, false]) {
      const { verdict, a, b, at } = stage();
      // The member sends its request at 5 and pauses. It's removed, and the group is deleted before
      // the other member joins.
      const late = () => a.decided(member("a", 1), [], [t0], 5);
      at(10);
      b.expelled();
      at(20);
      if (isLateFirst) late();
      b.decided(member("b", 1), [], [t0], 15);
      if (!isLateFirst) late();
      assert.ok(isFine(verdict), `late first: ${isLateFirst}`);
      a.expelled();
      at(30);
      b.decided(member("b", 2), [], [t0], 25);
      a.decided(member("a2", 2), [], [t0], 25);
      assert.equal(verdict.violation?.invariant, "a partition has one owner in a generation");
    }
  });

  it("rejects assigning a partition that another member kept across the rebalance", () => {
    const { verdict, a, b } = stage();
    a.decided(member("a", 2), [t0], [], 0);
    b.decided(member("b", 2), [], [t0], 0);
    assert.match(verdict.violation!.invariant, /reassigned only after it's revoked/);
  });

  it("rejects an earlier generation once the group has committed offsets", () => {
    const { verdict, group, a, b, at } = stage();
    a.decided(member("a", 7), [], [t0], 0);
    at(10);
    b.expelled();
    at(11);
    group.commitSent("t-0", 1, 8).outcome = "ok";
    b.decided(member("b", 3), [], [t0], 11);
    assert.equal(verdict.violation?.invariant, "generations only increase");
  });
});

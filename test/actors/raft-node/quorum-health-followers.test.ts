// The leader's record of when a follower last responded and was last caught up.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { RaftState } from "../../../src/actors/raft-node/core/state.ts";
import { FollowerTimes } from "../../../src/actors/raft-node/quorum-health.ts";

function recordResponse(
  times: FollowerTimes,
  raft: object,
  end: number,
  nowMs: number,
  term = 3,
): void {
  const message = { kind: "appendReply", term, round: 1, accepted: true, end, epoch: 1 } as const;
  times.note({ event: "received", from: 2, directoryId: null, message }, raft as RaftState, nowMs);
}

test("a follower is caught up once it reaches the leader's current or previous log end", () => {
  const times = new FollowerTimes();
  const leader = (end: number) => ({ role: { name: "leader" }, term: 3, log: { end } });
  assert.deepEqual(times.of(2), { lastFetchMs: -1, lastCaughtUpMs: -1 });
  recordResponse(times, leader(10), 7, 100);
  const { lastFetchMs, lastCaughtUpMs } = times.of(2);
  assert.deepEqual({ lastFetchMs, lastCaughtUpMs }, { lastFetchMs: 100, lastCaughtUpMs: -1 });
  recordResponse(times, leader(20), 10, 200);
  assert.equal(
    times.of(2).lastCaughtUpMs,
    100,
    "it has reached the log end as of its previous reply",
  );
  recordResponse(times, leader(20), 20, 300);
  assert.equal(times.of(2).lastCaughtUpMs, 300);
  recordResponse(times, leader(30), 20, 400, 2);
  assert.equal(times.of(2).lastFetchMs, 300, "a reply from another term is ignored");
  recordResponse(times, { ...leader(30), role: { name: "follower" } }, 30, 500);
  assert.equal(times.of(2).lastFetchMs, 300, "a follower ignores replies");
  times.clear();
  assert.equal(times.of(2).lastFetchMs, -1);
});

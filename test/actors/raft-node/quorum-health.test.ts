import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import type { RaftState } from "../../../src/actors/raft-node/core/state.ts";
import { VoterHistory } from "../../../src/actors/raft-node/core/voters.ts";
import { FollowerTimes, QuorumHealth } from "../../../src/actors/raft-node/quorum-health.ts";

const TIMEOUT_MS = 1000;

/** Node 1 leads nodes 2 and 3, which by default have all ten of its entries. */
function leader(durable = 10): RaftState {
  const voters = [1, 2, 3].map((nodeId) => ({ nodeId, directoryId: null, endpoints: [] }));
  const progress = new Map(
    [2, 3].map((nodeId) => [nodeId, { durable: nodeId === 2 ? 10 : durable }]),
  );
  return {
    nodeId: 1,
    leaderId: 1,
    term: 4,
    highWatermark: 10,
    log: { end: 10 },
    role: { name: "leader", progress },
    voterHistory: new VoterHistory([{ offset: -1, voters }]),
  } as unknown as RaftState;
}

function loggingHealth(): { health: QuorumHealth; lines: unknown[][] } {
  const lines: unknown[][] = [];
  const out = { log: (...line: unknown[]) => void lines.push(line) };
  return { health: new QuorumHealth(out as never, TIMEOUT_MS), lines };
}

function recordResponse(
  times: FollowerTimes,
  raft: RaftState,
  from: number,
  end: number,
  nowMs: number,
) {
  const message = {
    kind: "appendReply",
    term: 4,
    round: 1,
    accepted: true,
    end,
    epoch: 4,
  } as const;
  times.note({ event: "received", from, directoryId: null, message }, raft, nowMs);
}

const SINCE_MS = Date.UTC(2030, 0, 1);

describe("quorum health", () => {
  it("is logged only when it changes", () => {
    const { health, lines } = loggingHealth();
    const times = new FollowerTimes();
    const raft = leader();
    assert.equal(health.leaderSinceMs, -1);
    health.check(raft, times, SINCE_MS);
    assert.equal(health.leaderSinceMs, SINCE_MS);
    for (let second = 1; second <= 10; second++) {
      const nowMs = SINCE_MS + 1000 * second;
      recordResponse(times, raft, 2, 10, nowMs);
      if (second <= 5) recordResponse(times, raft, 3, 10, nowMs);
      health.check(raft, times, nowMs);
      health.check(raft, times, nowMs + 10);
    }
    assert.equal(health.leaderSinceMs, SINCE_MS);
    const common = { leaderId: 1, term: 4, since: "2030-01-01T00:00:00.000Z", committed: 10 };
    assert.deepEqual(lines, [
      [
        "info",
        "all voters of the metadata quorum are caught up",
        { ...common, lag: { 2: 0, 3: 0 }, behind: [], silent: [] },
      ],
      [
        "warn",
        "voters of the metadata quorum are behind, silent or without a vote",
        { ...common, lag: { 2: 0, 3: null }, behind: [], silent: [3] },
      ],
    ]);
  });

  it("names voters that respond but lag", () => {
    const { health, lines } = loggingHealth();
    const times = new FollowerTimes();
    const raft = leader(4);
    for (let second = 0; second <= 4; second++) {
      const nowMs = SINCE_MS + 1000 * second;
      recordResponse(times, raft, 2, 10, nowMs);
      recordResponse(times, raft, 3, 4, nowMs);
      health.check(raft, times, nowMs);
    }
    assert.equal(lines.length, 1);
    assert.deepEqual(lines[0]!.slice(0, 2), [
      "warn",
      "voters of the metadata quorum are behind, silent or without a vote",
    ]);
    const { lag, behind, silent } = lines[0]![2] as Record<string, unknown>;
    assert.deepEqual({ lag, behind, silent }, { lag: { 2: 0, 3: 6 }, behind: [3], silent: [] });
  });

  it("names voters whose new disk has no vote yet", () => {
    const { health, lines } = loggingHealth();
    const times = new FollowerTimes();
    const raft = leader();
    const { voters } = raft.voterHistory.latest;
    Object.assign(voters[2]!, { directoryId: "lost" });
    for (let second = 0; second <= 4; second++) {
      const nowMs = SINCE_MS + 1000 * second;
      for (const nodeId of [2, 3]) recordResponse(times, raft, nodeId, 10, nowMs);
      health.check(raft, times, nowMs);
    }
    assert.equal(lines.length, 1);
    assert.equal(lines[0]![0], "warn");
    const { silent, withoutVote } = lines[0]![2] as Record<string, unknown>;
    assert.deepEqual({ silent, withoutVote }, { silent: [], withoutVote: [3] });
  });

  it("resets with a new leader, and a follower tracks only since when it has led", () => {
    const { health, lines } = loggingHealth();
    const times = new FollowerTimes();
    health.check(leader(), times, SINCE_MS);
    const other = { ...leader(), leaderId: 2, term: 5, role: { name: "follower" } };
    for (const laterMs of [5000, 10_000, 15_000]) {
      health.check(other as unknown as RaftState, times, SINCE_MS + laterMs);
    }
    assert.equal(health.leaderSinceMs, SINCE_MS + 5000);
    assert.deepEqual(lines, []);
    const leaderless = { ...other, leaderId: null };
    health.check(leaderless as unknown as RaftState, times, SINCE_MS + 16_000);
    assert.equal(health.leaderSinceMs, -1);
  });
});

// Complete Raft nodes talking to each other: election and replication while nodes die, disks lose
// data and links are cut.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { QuorumDescription } from "../../../src/actors/raft-node/messages.ts";
import type { ClusterNode } from "./raft-cluster.ts";
import { diskOf, RaftCluster, TIMEOUT_MS } from "./raft-cluster.ts";

const seeds = [1, 2, 3, 4, 5];

/** Restarts the node with an empty disk. */
function replaceDisk(node: ClusterNode, time: number): void {
  node.powerCut();
  node.directoryId = diskOf(100 * (time + 1) + node.nodeId);
  node.start({ directory: `/data/${time}/gofka-metadata-0` });
}

function described(cluster: RaftCluster): QuorumDescription {
  const asked = cluster.leader().ask("describeQuorum", {});
  cluster.until("described", () => asked.outcome !== undefined);
  assert.ok(asked.outcome?.ok);
  return asked.outcome.value;
}

function votersAre(cluster: RaftCluster): boolean {
  const { voters, observers } = described(cluster);
  const own = cluster.nodes.map(({ directoryId }) => directoryId);
  return observers.length === 0 && voters.every((each) => own.includes(each.directoryId ?? ""));
}

describe("a quorum of Raft nodes", () => {
  test("elects one leader and replicates every entry to every node", () => {
    for (const seed of seeds) {
      const cluster = new RaftCluster(seed, 3).startAll();
      const texts = Array.from({ length: 20 }, (_, at) => `entry ${at}`);
      for (const text of texts) cluster.commit(text);
      cluster.allHave(texts);
      assert.equal(
        cluster.nodes.filter(({ controller }) => controller.term !== undefined).length,
        1,
      );
    }
  });

  test("continues when its leader dies, and catches it up when it returns", () => {
    for (const seed of seeds) {
      const cluster = new RaftCluster(seed, 3).startAll();
      cluster.commit("before");
      const dead = cluster.leader();
      const { term } = dead.controller;
      dead.powerCut();
      const diedAt = cluster.scheduler.nowMs();
      cluster.commit("after");
      // The closed stream triggers an election before the timeout.
      const tookMs = cluster.scheduler.nowMs() - diedAt;
      assert.ok(tookMs < TIMEOUT_MS, `${tookMs} ms`);
      assert.ok(cluster.leader().controller.term! > term!);
      dead.start();
      cluster.allHave(["before", "after"]);
    }
  });

  test("gets no replies from a partitioned leader, and discards that leader's uncommitted entries", () => {
    for (const seed of seeds) {
      const cluster = new RaftCluster(seed, 3).startAll();
      cluster.commit("before");
      const old = cluster.leader();
      const others = cluster.nodes.filter((node) => node !== old);
      for (const other of others) {
        cluster.network.cut(old.machine, other.machine);
        cluster.network.cut(other.machine, old.machine);
      }
      const lost = old.propose("lost");
      const read = old.ask("confirm", { term: old.controller.term! });
      cluster.until("another leads", () =>
        others.some(({ controller }) => controller.term !== undefined),
      );
      assert.ok(lost.outcome === undefined || !lost.outcome.ok || !lost.outcome.value.ok);
      cluster.commit("kept");
      cluster.until("it's notified", () => read.outcome !== undefined);
      assert.ok(read.outcome?.ok === true && !read.outcome.value.ok, "no stale read");
      cluster.network.mendAll();
      cluster.allHave(["before", "kept"]);
    }
  });

  test("confirms leadership with a majority", () => {
    const cluster = new RaftCluster(7, 3).startAll();
    cluster.commit("entry");
    const leader = cluster.leader();
    const read = leader.ask("confirm", { term: leader.controller.term! });
    cluster.until("confirmed", () => read.outcome !== undefined);
    assert.ok(read.outcome?.ok === true && read.outcome.value.ok);
    assert.ok(read.outcome.value.value.end >= 2);
  });

  test("loses nothing committed when all nodes lose power at once", () => {
    for (const seed of seeds) {
      const cluster = new RaftCluster(seed, 3).startAll();
      const texts: string[] = [];
      for (let round = 0; round < 5; round++) {
        const text = `round ${round}`;
        cluster.commit(text);
        texts.push(text);
        for (const node of cluster.nodes) node.powerCut();
        cluster.startAll();
      }
      cluster.allHave(texts);
    }
  });

  test("transfers leadership before the leader closes", () => {
    const cluster = new RaftCluster(3, 3).startAll();
    cluster.commit("entry");
    const old = cluster.leader();
    const closed = old.ask("close", {});
    cluster.until("closed", () => closed.outcome !== undefined);
    const others = cluster.nodes.filter((node) => node !== old);
    cluster.until(
      "another leads",
      () => others.some(({ controller }) => controller.term !== undefined),
      TIMEOUT_MS / 2,
    );
    old.kill();
    cluster.commit("more");
  });

  test("sends a snapshot with the voters to a node that was away for a long time", () => {
    for (const seed of seeds) {
      const cluster = new RaftCluster(seed, 3).startAll();
      const texts: string[] = [];
      const add = (text: string): void => {
        cluster.commit(text);
        texts.push(text);
      };
      add("first");
      const away = cluster.nodes.find((node) => node !== cluster.leader())!;
      away.powerCut();
      for (let round = 0; round < 12; round++) {
        for (let entry = 0; entry < 5; entry++) add(`${round}/${entry} ${"x".repeat(200)}`);
        cluster.leader().takeSnapshot();
        cluster.run(50);
      }
      away.start();
      cluster.allHave(texts);
      assert.ok(away.controller.snapshots > 0, "it came as a snapshot");
      away.powerCut();
      away.start();
      add("last");
      cluster.allHave(texts);
    }
  });

  test("gives a new disk no vote until the old disk's vote is revoked", () => {
    const cluster = new RaftCluster(11, 3).startAll();
    cluster.commit("entry");
    cluster.run(2000);
    const leader = cluster.leader();
    const [lost, other] = cluster.nodes.filter((node) => node !== leader);
    replaceDisk(lost!, 1);
    cluster.allHave(["entry"]);
    // Nothing is committed without a second voter, whatever the new disk holds.
    other!.kill();
    const proposed = leader.propose("not yet");
    cluster.run(500);
    assert.equal(proposed.outcome, undefined);
    other!.start();
    cluster.commit("now");
  });

  test("restores the votes of disks that are replaced one after another", () => {
    for (const seed of seeds) {
      const cluster = new RaftCluster(seed, 3).startAll();
      const texts: string[] = [];
      for (const [at, node] of [...cluster.nodes, ...cluster.nodes].entries()) {
        const text = `before disk ${at}`;
        cluster.commit(text);
        texts.push(text);
        cluster.until("all disks vote", () => votersAre(cluster));
        replaceDisk(node, at);
        cluster.allHave(texts);
      }
      cluster.until("the last one votes", () => votersAre(cluster));
      cluster.nodes[seed % 3]!.kill();
      cluster.commit("two are enough");
    }
  });

  test("describes a lost disk as an absent voter, and the new one as an observer", () => {
    const cluster = new RaftCluster(2, 3).startAll();
    cluster.until("all disks vote", () => votersAre(cluster));
    const leader = cluster.leader();
    const lost = cluster.nodes.find((node) => node !== leader)!;
    const { nodeId, directoryId } = lost;
    replaceDisk(lost, 1);
    cluster.allHave([]);
    cluster.run(200);
    const { voters, observers } = described(cluster);
    const voter = voters.find((each) => each.nodeId === nodeId)!;
    assert.deepEqual([voter.directoryId, voter.lastFetchMs], [directoryId, -1]);
    assert.deepEqual(
      observers.map((each) => [each.nodeId, each.directoryId]),
      [[nodeId, lost.directoryId]],
    );
  });

  test("lets a voter whose disk was briefly full vote in the same term", () => {
    const cluster = new RaftCluster(4, 3);
    const [first, second, third] = cluster.nodes;
    second!.disk.failNext(
      ({ args }) => "path" in args && args.path.endsWith("quorum-state.tmp"),
      "ENOSPC",
    );
    cluster.startAll();
    cluster.commit("entry");
    cluster.run(1_000);
    assert.ok(second!.logged.some((line) => line.startsWith("disk full: vote not saved")));
    [first, third].find((node) => node !== cluster.leader())!.kill();
    cluster.commit("two are enough");
  });

  test("catches up a joining observer, makes it a voter, and can remove it again", () => {
    const cluster = new RaftCluster(5, 1).startAll();
    cluster.commit("alone");
    const second = cluster.add(2);
    second.start({ joins: true });
    cluster.until("two vote", () => {
      const described = cluster.leader().ask("describeQuorum", {});
      cluster.run(10);
      return described.outcome?.ok === true && described.outcome.value.voters.length === 2;
    });
    cluster.allHave(["alone"]);
    cluster.commit("together");
    const voter = { nodeId: 2, directoryId: diskOf(2), endpoints: [] };
    const removed = cluster.leader().ask("changeVoters", { kind: "remove", voter });
    cluster.until("voted out", () => removed.outcome !== undefined);
    assert.deepEqual(removed.outcome, { ok: true, value: { result: "done" } });
    second.kill();
    cluster.commit("alone again");
  });
});

import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { ReplicaSet } from "../../support/replica-set.ts";
import { partition } from "./stage.ts";

const LAG_MS = 30_000;

function proposed(set: ReplicaSet): number[][] {
  return set.proposals().map(({ newIsr }) => newIsr.map(({ brokerId }) => brokerId));
}

describe("joining the in-sync set", () => {
  test("proposes a follower that has caught up, with its broker epoch", () => {
    const set = new ReplicaSet({ isr: [1, 2] });
    const produced = set.produce(["a"]);
    set.copy(2);
    assert.equal(produced.answered, true);
    assert.deepEqual(proposed(set), []);
    set.copy(3);
    const [{ newIsr, partitionEpoch } = { newIsr: [], partitionEpoch: -1 }] = set.proposals();
    assert.deepEqual(newIsr, [
      { brokerId: 1, brokerEpoch: -1 },
      { brokerId: 2, brokerEpoch: 1 },
      { brokerId: 3, brokerEpoch: 1 },
    ]);
    assert.equal(partitionEpoch, 0);
  });

  test("waits until the follower has reached the high watermark", () => {
    const set = new ReplicaSet({ isr: [1, 2] });
    set.produce(["a"]);
    set.produce(["b"]);
    set.copy(2);
    set.report(3, { endOffset: 1 });
    assert.deepEqual(proposed(set), []);
  });

  test("waits until the follower has reached the start of the epoch, even if the high watermark is lower", () => {
    const set = new ReplicaSet({ isr: [1, 2] });
    set.produce(["a"]);
    set.copy(2);
    set.produce(["b"]);
    set.copy(2);
    // Node 2 can't commit the two records yet, because node 1 is still in sync and silent.
    set.kill(1);
    set.elect(2);
    set.report(3, { endOffset: 1 });
    assert.deepEqual(proposed(set), []);
    set.report(3, { endOffset: 2 });
    assert.deepEqual(proposed(set), [[2, 1, 3]]);
  });

  test("waits for the larger set while it's proposed, and then for the set that the controller commits", () => {
    const set = new ReplicaSet({ isr: [1, 2] });
    set.copy(3);
    assert.deepEqual(proposed(set), [[1, 2, 3]]);
    const produced = set.produce(["a"]);
    set.copy(2);
    assert.equal(produced.answered, false, "node 3 may be in sync already");
    set.refuseProposal(ErrorCode.INELIGIBLE_REPLICA);
    assert.equal(produced.answered, true, "node 3 is known to be out of sync");
  });

  test("reports a rejected proposal to the broker", () => {
    const set = new ReplicaSet({ isr: [1, 2] });
    const refused = () => set.node(set.leaderId).take("isrRefused").length;
    set.copy(3);
    set.refuseProposal(ErrorCode.INELIGIBLE_REPLICA);
    assert.equal(refused(), 1);
    set.advance(1_500);
    set.answerProposal();
    assert.equal(refused(), 0);
  });

  test("proposes a rejected follower again after a backoff, even without a new report", () => {
    const set = new ReplicaSet({ isr: [1, 2] });
    set.copy(3);
    set.refuseProposal(ErrorCode.INELIGIBLE_REPLICA);
    set.copy(3);
    assert.deepEqual(proposed(set), []);
    set.advance(1_500);
    assert.deepEqual(proposed(set), [[1, 2, 3]]);
  });

  test("backs off for a dead follower, and never proposes it together with a live one", () => {
    const set = new ReplicaSet({ isr: [1] });
    set.copy(2);
    set.refuseProposal(ErrorCode.INELIGIBLE_REPLICA);
    set.copy(3);
    assert.deepEqual(proposed(set), [[1, 3]]);
    set.answerProposal();
    set.kill(2);
    let proposals = 0;
    for (let second = 0; second < 60; second++) {
      set.advance(1_000);
      for (; set.proposals().length > 0; proposals++) {
        assert.deepEqual(proposed(set), [[1, 3, 2]]);
        set.refuseProposal(ErrorCode.INELIGIBLE_REPLICA);
      }
    }
    assert.ok(proposals >= 3 && proposals <= 7, `${proposals} proposals in a minute`);
  });

  test("retries a proposal that timed out, and takes the result from the metadata", () => {
    const set = new ReplicaSet({ isr: [1, 2] });
    set.copy(3);
    set.refuseProposal(ErrorCode.REQUEST_TIMED_OUT);
    const produced = set.produce(["a"]);
    set.copy(2);
    assert.equal(produced.answered, false);
    set.advance(500);
    assert.deepEqual(proposed(set), [[1, 2, 3]], "the proposal is repeated");
    set.refuseProposal(ErrorCode.INVALID_UPDATE_VERSION);
    assert.equal(produced.answered, false, "the first may have been granted");
    set.setIsr([1, 2]);
    assert.equal(produced.answered, true);
  });

  test("under steady load, holds the high watermark briefly for a follower that is close", () => {
    const set = new ReplicaSet({ isr: [1], config: { "gofka.flush.policy": "os" } });
    set.produce(["a"]);
    set.copy(2);
    set.answerProposal();
    set.setIsr([1]);
    // Node 2 is always one batch behind.
    set.produce(["b"]);
    const taken = set.take(2);
    set.produce(["c"]);
    set.given(2, taken);
    set.report(2);
    const produced = set.produce(["d"]);
    assert.equal(produced.answered, false);
    set.advance(500);
    assert.equal(produced.answered, true, "the follower didn't catch up in time");
  });
});

describe("leaving the in-sync set", () => {
  test("removes a follower that hasn't caught up for replica.lag.time.max.ms", () => {
    const set = new ReplicaSet();
    const produced = set.produce(["a"]);
    set.copy(2);
    set.advance(LAG_MS - 1);
    assert.deepEqual(proposed(set), []);
    set.advance(LAG_MS / 2 + 1);
    assert.deepEqual(proposed(set), [[1, 2]]);
    assert.equal(produced.answered, false, "the follower is a member until the controller decides");
    set.answerProposal();
    assert.equal(produced.answered, true);
  });

  test("starts the lag clock of a caught-up follower at the next append", () => {
    const set = new ReplicaSet();
    set.copyAll();
    set.advance(10 * LAG_MS);
    set.produce(["a"]);
    set.copy(2);
    set.advance(LAG_MS - 1);
    assert.deepEqual(proposed(set), []);
  });

  test("keeps a follower that is always slightly behind", () => {
    const set = new ReplicaSet();
    set.produce(["0"]);
    for (let second = 0; second < 60; second++) {
      const taken = set.take(2);
      set.produce([String(second)]);
      set.given(2, taken);
      set.report(2);
      set.copy(3);
      set.advance(1_000);
    }
    assert.deepEqual(proposed(set), []);
  });

  test("takes back a follower that the controller removed once it reports again", () => {
    const set = new ReplicaSet();
    set.copyAll();
    set.advance(10_000);
    set.setIsr([1, 2]);
    assert.deepEqual(proposed(set), [], "the follower hasn't reported since");
    assert.equal(set.followsOf(3), 2);
    set.copy(3);
    assert.deepEqual(proposed(set), [[1, 2, 3]]);
  });

  test("takes it back even if it reported before the leader saw the removal", () => {
    const set = new ReplicaSet({ config: { "min.insync.replicas": "2" } });
    set.copyAll();
    set.advance(10_000);
    set.setIsr([1], [2, 3]);
    set.copy(2);
    set.copy(3);
    set.tellRoles([1]);
    set.advance(1_000);
    set.answerProposal();
    set.advance(4_000);
    while (set.proposals().length > 0) set.answerProposal();
    assert.deepEqual(set.isr, [1, 2, 3]);
  });

  test("doesn't hold the high watermark for a fenced follower", () => {
    const set = new ReplicaSet();
    set.copyAll();
    set.kill(3);
    const produced = set.produce(["a"]);
    set.copy(2);
    assert.equal(produced.answered, false);
    set.setIsr([1, 2]);
    assert.equal(produced.answered, true);
  });
});

describe("min.insync.replicas", () => {
  const config = { "min.insync.replicas": "2" };

  test("is checked before the append, and only for acks=all", () => {
    const set = new ReplicaSet({ isr: [1], config });
    assert.equal(set.produce(["a"]).value.errorCode, ErrorCode.NOT_ENOUGH_REPLICAS);
    assert.equal(set.bytesOf(1).length, 0);
    assert.equal(set.produce(["a"], { acks: 1 }).value.errorCode, ErrorCode.NONE);
    assert.equal(set.produce(["a"], { acks: 0 }).value.errorCode, ErrorCode.NONE);
  });

  test("is checked again after the append, and holds back the high watermark", () => {
    const set = new ReplicaSet({ config });
    const produced = set.produce(["a"]);
    set.setIsr([1]);
    assert.equal(produced.value.errorCode, ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    assert.equal(set.highWatermark, 0);
    set.copyAll();
    assert.equal(set.highWatermark, 1, "the batch was written anyway");
  });

  test("keeps a coordinator waiting, because its records may still be committed", () => {
    const set = new ReplicaSet({ config, topicName: "__consumer_offsets" });
    const produced = set.produce(["a"]);
    set.setIsr([1]);
    assert.equal(produced.answered, false);
    set.copyAll();
    assert.equal(produced.value.errorCode, ErrorCode.NONE);
  });

  test("can be lowered at runtime", () => {
    const set = new ReplicaSet({ isr: [1], config });
    set.configure({});
    assert.equal(set.produce(["a"]).value.errorCode, ErrorCode.NONE);
  });
});

describe("a leader ignores a report", () => {
  const at = { brokerEpoch: 1, leaderEpoch: 0, endOffset: 1, logStartOffset: 0 };
  const reportProgress = (set: ReplicaSet, more: Partial<typeof at> & { brokerId: number }): void =>
    set.node(1).tell(partition, "replicaAt", { ...at, ...more });

  test("past its own log end, and logs one warning", () => {
    const set = new ReplicaSet({ isr: [1, 2] });
    const produced = set.produce(["a"]);
    reportProgress(set, { brokerId: 2, endOffset: 7 });
    assert.equal(produced.answered, false);
    const warned = set.node(1).logged.filter(({ level }) => level === "warn");
    assert.equal(warned.length, 1);
  });

  test("from a broker that isn't a replica, an old broker epoch, or another leader epoch", () => {
    const set = new ReplicaSet({ isr: [1, 2] });
    const produced = set.produce(["a"]);
    reportProgress(set, { brokerId: 9 });
    reportProgress(set, { brokerId: 2, leaderEpoch: 1 });
    reportProgress(set, { brokerId: 2, brokerEpoch: 5, endOffset: 0 });
    reportProgress(set, { brokerId: 2, brokerEpoch: 4 });
    assert.equal(produced.answered, false);
    reportProgress(set, { brokerId: 2, brokerEpoch: 5 });
    assert.equal(produced.answered, true);
  });
});

// Partition leadership when brokers register, stop, are fenced or are unregistered.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { brokerOf } from "../../../src/actors/controller/bootstrap.ts";
import { BrokerSessions } from "../../../src/actors/controller/broker-sessions.ts";
import { fencing, registrationRecords, unfencing } from "../../../src/actors/controller/brokers.ts";
import { planCreateTopics } from "../../../src/actors/controller/operations/create-topics.ts";
import { planElectLeaders } from "../../../src/actors/controller/operations/elect-leaders.ts";
import { planFailReplica } from "../../../src/actors/controller/operations/fail-replica.ts";
import { registerBroker } from "../../../src/actors/controller/operations/register-broker.ts";
import { planStopBroker } from "../../../src/actors/controller/operations/stop-broker.ts";
import { planUnregisterBroker } from "../../../src/actors/controller/operations/unregister-broker.ts";
import { planUpdateFeatures } from "../../../src/actors/controller/operations/update-features.ts";
import type { PlanContext } from "../../../src/actors/controller/plan.ts";
import { MetadataImage } from "../../../src/metadata/image.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import {
  execute,
  contextOf,
  idOf,
  killed,
  lostPower,
  settingsOf,
  cleanShutdown,
  withEpoch,
} from "./plan-context.ts";

/** Three brokers, and a topic with a partition on each. */
function stage(): PlanContext {
  const context = contextOf({}, [1, 2, 3]);
  const topic = {
    name: "a",
    partitionCount: -1,
    replicationFactor: -1,
    assignments: [1, 2, 3].map((brokerId, index) => ({ index, brokerIds: [brokerId] })),
    configs: [],
  };
  execute(context.image, planCreateTopics(context, [topic]));
  return context;
}

function apply({ image }: PlanContext, records: readonly MetadataRecord[]): void {
  execute(image, { records, results: null });
}

function leaders({ image }: PlanContext): string {
  const { partitions } = image.topicByName("a")!;
  return partitions.map(({ leader, leaderEpoch }) => `${leader}/${leaderEpoch}`).join(" ");
}

function brokerIn({ image }: PlanContext, brokerId: number) {
  return image.brokers().get(brokerId)!;
}

describe("a broker", () => {
  test("loses its leaderships when fenced, and regains them in a new epoch when unfenced", () => {
    const context = stage();
    assert.equal(leaders(context), "1/0 2/0 3/0");
    apply(context, fencing(context, brokerIn(context, 2)));
    assert.equal(leaders(context), "1/0 -1/1 3/0");
    const { isr, eligibleLeaderReplicas } = context.image.topicByName("a")!.partitions[1]!;
    assert.deepEqual([isr, eligibleLeaderReplicas], [[], [2]]);
    apply(context, unfencing(context, brokerIn(context, 2)));
    assert.equal(leaders(context), "1/0 2/2 3/0");
    assert.equal(brokerIn(context, 2).fenced, false);
  });

  test("is fenced as soon as it stops, and stays fenced until it registers again", () => {
    const context = stage();
    const stop = { brokerId: 2, brokerEpoch: 1 };
    assert.deepEqual(execute(context.image, planStopBroker(context, stop)), {
      errorCode: ErrorCode.NONE,
    });
    assert.equal(leaders(context), "1/0 -1/1 3/0");
    const { fenced, inControlledShutdown } = brokerIn(context, 2);
    assert.deepEqual(
      { fenced, inControlledShutdown },
      { fenced: true, inControlledShutdown: true },
    );
    assert.deepEqual(planStopBroker(context, stop).records, []);

    const copy = MetadataImage.from(context.image.snapshot());
    assert.deepEqual(copy.brokers(), context.image.brokers(), "also after a snapshot");

    const sessions = new BrokerSessions(1000);
    const { incarnationId } = brokerIn(context, 2);
    const beat = { brokerId: 2, incarnationId, isReady: true };
    assert.equal(sessions.heartbeat(context.image, beat, 0), undefined);
    const config = { ...settingsOf(), nodeId: 2 };
    const next = { ...brokerOf(config, idOf(800)), fenced: true };
    assert.equal(sessions.isTaken(context.image, next, 0), false);
    apply(context, registrationRecords(context, next, cleanShutdown));
    assert.equal(brokerIn(context, 2).inControlledShutdown, false);
    assert.ok(brokerIn(context, 2).brokerEpoch > 1);
  });

  test("can't be stopped with a stale broker epoch", () => {
    const context = stage();
    for (const stop of [
      { brokerId: 2, brokerEpoch: 7 },
      { brokerId: 9, brokerEpoch: 1 },
    ]) {
      assert.deepEqual(planStopBroker(context, stop), {
        records: [],
        results: { errorCode: ErrorCode.STALE_BROKER_EPOCH },
      });
    }
  });

  test("leaves its partitions without a leader when it's unregistered", () => {
    const context = stage();
    assert.equal(
      planUnregisterBroker(context, 9).results.errorCode,
      ErrorCode.BROKER_ID_NOT_REGISTERED,
    );
    const { errorCode } = execute(context.image, planUnregisterBroker(context, 3));
    assert.equal(errorCode, ErrorCode.NONE);
    assert.equal(context.image.brokers().has(3), false);
    assert.equal(leaders(context), "1/0 2/0 -1/1");
    const back = { ...brokerOf({ ...settingsOf(), nodeId: 3 }, idOf(801)), fenced: true };
    apply(context, registrationRecords(context, back, cleanShutdown));
    assert.equal(leaders(context), "1/0 2/0 -1/1");
    apply(context, unfencing(context, brokerIn(context, 3)));
    assert.equal(leaders(context), "1/0 2/0 3/2");
  });

  test("gives up its partitions when it registers again after a crash", () => {
    const context = stage();
    const next = { ...brokerOf({ ...settingsOf(), nodeId: 1 }, idOf(802)), fenced: true };
    apply(context, registrationRecords(context, next, lostPower));
    assert.equal(leaders(context), "-1/1 2/0 3/0");
  });

  test("keeps its epoch and stays eligible if it retries its registration", () => {
    const context = stage();
    const broker = { ...brokerOf({ ...settingsOf(), nodeId: 2 }, idOf(803)), fenced: true };
    const brokers = { isTooOld: () => false, isTaken: () => false, startSession: () => {} };
    const register = () => {
      const plan = registerBroker.plan(context, { broker, ...withEpoch(killed, 1) }, brokers);
      assert.equal(execute(context.image, plan).errorCode, ErrorCode.NONE);
      return brokerIn(context, 2).brokerEpoch;
    };
    const epochs = [register(), register()];
    assert.deepEqual(context.image.topicByName("a")!.partitions[1]!.eligibleLeaderReplicas, [2]);
    assert.equal(epochs[1], epochs[0]);
  });
});

describe("a partition with three replicas", () => {
  const assignments = [1, 2, 3].map((first, index) => ({
    index,
    brokerIds: [first, ...[1, 2, 3].filter((id) => id !== first)],
  }));
  const replicated = (): PlanContext => {
    const context = contextOf({ "min.insync.replicas": "2" }, [1, 2, 3]);
    const topic = {
      name: "a",
      partitionCount: -1,
      replicationFactor: -1,
      assignments,
      configs: [],
    };
    execute(context.image, planCreateTopics(context, [topic]));
    return context;
  };
  const partitionOf = ({ image }: PlanContext, index: number) =>
    image.topicByName("a")!.partitions[index]!;

  test("gets a new leader as soon as its leader is fenced, stops or is unregistered", () => {
    const goings: readonly ((context: PlanContext) => readonly MetadataRecord[])[] = [
      (context) => fencing(context, brokerIn(context, 2)),
      (context) => planStopBroker(context, { brokerId: 2, brokerEpoch: 1 }).records,
      (context) => planUnregisterBroker(context, 2).records,
    ];
    for (const goes of goings) {
      const context = replicated();
      const records = goes(context);
      assert.notEqual(records.at(-1)!.kind, "PartitionChangeRecord", "leaders come first");
      apply(context, records);
      assert.equal(leaders(context), "1/0 1/1 3/0");
      assert.deepEqual(partitionOf(context, 1).isr, [1, 3]);
    }
  });

  test("can be created while one of its brokers is stopped", () => {
    const context = replicated();
    apply(context, planStopBroker(context, { brokerId: 3, brokerEpoch: 1 }).records);
    const topic = { name: "b", partitionCount: 1, assignments: [], configs: [] };
    const plan = planCreateTopics(context, [{ ...topic, replicationFactor: 3 }]);
    assert.equal(execute(context.image, plan)[0]!.errorCode, ErrorCode.NONE);
    assert.equal(context.image.topicByName("b")!.partitions[0]!.isr.length, 2);
  });

  test("elects the replica that was killed rather than the one that lost power", () => {
    for (const [first, last] of [
      [killed, lostPower],
      [lostPower, killed],
    ]) {
      const context = replicated();
      const { partitionId } = partitionOf(context, 0);
      for (const brokerId of [3, 2, 1])
        apply(context, fencing(context, brokerIn(context, brokerId)));
      for (const [brokerId, found] of [[1, first] as const, [2, last] as const]) {
        const next = { ...brokerIn(context, brokerId), incarnationId: idOf(810), fenced: true };
        apply(context, registrationRecords(context, next, found!));
        apply(context, unfencing(context, brokerIn(context, brokerId)));
      }
      const expected = first === killed ? 1 : 2;
      const { leader, leaderRecoveryState } = partitionOf(context, partitionId);
      assert.deepEqual([leader, leaderRecoveryState], [expected, 0]);
    }
  });

  test("doesn't trust a disk that failed and came back", () => {
    const context = replicated();
    const own = brokerIn(context, 1);
    const others = { ...own, logDirs: [idOf(900)] };
    for (const brokerId of [3, 2, 1]) apply(context, fencing(context, brokerIn(context, brokerId)));
    const { eligibleLeaderReplicas } = partitionOf(context, 0);
    assert.deepEqual(eligibleLeaderReplicas, [2, 1]);
    apply(context, registrationRecords(context, { ...others, fenced: true }, cleanShutdown));
    apply(context, registrationRecords(context, { ...own, fenced: true }, killed));
    assert.deepEqual(partitionOf(context, 0).eligibleLeaderReplicas, [2]);
  });

  test("gets a new leader when the leader's disk or replica fails", () => {
    const context = replicated();
    const replica = { brokerId: 2, topicId: context.image.topicByName("a")!.topicId, index: 1 };
    const stale = planFailReplica(context, { ...replica, brokerEpoch: 7 });
    assert.deepEqual([stale.records, stale.results.errorCode], [[], ErrorCode.STALE_BROKER_EPOCH]);
    apply(context, planFailReplica(context, { ...replica, brokerEpoch: 1 }).records);
    assert.equal(leaders(context), "1/0 1/1 3/0");
    assert.deepEqual(partitionOf(context, 0).isr, [1, 2, 3]);
  });
});

describe("a session", () => {
  const beat = (incarnationId: string, isReady = true) => ({ brokerId: 2, incarnationId, isReady });

  test("expires when the broker stops sending heartbeats", () => {
    const { image } = stage();
    const sessions = new BrokerSessions(1000);
    sessions.begin(image, 0);
    const { incarnationId } = image.brokers().get(2)!;
    const overdue = (nowMs: number) =>
      sessions.overdue(image, 1, nowMs).map(({ brokerId }) => brokerId);
    assert.deepEqual(overdue(1000), []);
    sessions.heartbeat(image, beat(incarnationId), 900);
    assert.deepEqual(overdue(1001), [3]);
    assert.deepEqual(overdue(1901), [2, 3]);
    sessions.heartbeat(image, beat(idOf(1)), 1900);
    assert.deepEqual(overdue(1901), [2, 3], "another incarnation's heartbeat is ignored");
  });

  test("unfences a broker only once it's ready", () => {
    const context = stage();
    apply(context, fencing(context, brokerIn(context, 2)));
    const sessions = new BrokerSessions(1000);
    const { incarnationId } = brokerIn(context, 2);
    assert.equal(sessions.heartbeat(context.image, beat(incarnationId, false), 0), undefined);
    assert.equal(sessions.heartbeat(context.image, beat(incarnationId), 0)?.brokerId, 2);
  });

  test("blocks other processes from using the broker id until it expires or its stream closes", () => {
    const { image } = stage();
    const sessions = new BrokerSessions(1000);
    sessions.begin(image, 0);
    const other = brokerOf({ ...settingsOf(), nodeId: 2 }, idOf(803));
    const { incarnationId } = image.brokers().get(2)!;
    assert.equal(sessions.isTaken(image, other, 0), false, "the broker hasn't sent a heartbeat");
    sessions.heartbeat(image, beat(incarnationId), 0);
    assert.equal(sessions.isTaken(image, other, 1000), true);
    assert.equal(sessions.isTaken(image, image.brokers().get(2)!, 1000), false);
    assert.equal(sessions.isTaken(image, other, 1001), false);
    sessions.heartbeat(image, beat(incarnationId), 2000);
    sessions.streamChanged(2);
    assert.equal(sessions.isTaken(image, other, 2000), false);
  });
});

describe("features", () => {
  const update = (feature: string, level: number, upgradeType: number) => [
    { feature, level, upgradeType },
  ];
  const [upgrade, safe, unsafe] = [1, 2, 3];

  test("can be downgraded and upgraded, in the log and in snapshots", () => {
    const context = stage();
    const down = planUpdateFeatures(context, update("group.version", 0, safe));
    assert.equal(execute(context.image, down).errorCode, ErrorCode.NONE);
    assert.equal(context.image.features().has("group.version"), false);
    const copy = MetadataImage.from(context.image.snapshot());
    assert.deepEqual(copy.features(), context.image.features());
    const up = planUpdateFeatures(context, update("group.version", 1, upgrade));
    assert.equal(execute(context.image, up).errorCode, ErrorCode.NONE);
    assert.equal(context.image.features().get("group.version"), 1);
  });

  test("rejects invalid updates with Kafka's messages and changes nothing", () => {
    const context = stage();
    const wrong: readonly [string, number, number, RegExp][] = [
      ["group.version", 0, upgrade, /Can't downgrade the version of this feature without/],
      ["group.version", 2, upgrade, /^Invalid update version 2 for feature group\.version\. Local/],
      ["group.version", -1, safe, /cannot be less than 0/],
      ["group.version", 1, 0, /does not support the given upgrade type/],
      ["transaction.version", 3, upgrade, /Local controller 1 only supports versions 0-2/],
      ["share.version", 1, upgrade, /Local controller 1 does not support this feature/],
      [
        "metadata.version",
        29,
        safe,
        /^Unsupported metadata\.version downgrade from 30 to 29\. Refusing/,
      ],
      ["metadata.version", 29, unsafe, /Unsafe metadata downgrade is not supported/],
      ["metadata.version", 31, upgrade, /only supports versions 7-30/],
    ];
    for (const [feature, level, upgradeType, words] of wrong) {
      const good = update("group.version", 0, safe);
      const plan = planUpdateFeatures(context, [...good, ...update(feature, level, upgradeType)]);
      assert.equal(plan.results.errorCode, ErrorCode.INVALID_UPDATE_VERSION, feature);
      assert.match(plan.results.errorMessage ?? "", words);
      assert.deepEqual(plan.records, []);
    }
  });
});

describe("an election", () => {
  const PREFERRED = 0;
  const UNCLEAN = 1;
  const codes = (context: PlanContext, electionType: number, partitionIds: number[]) =>
    planElectLeaders(context, {
      electionType,
      topics: [{ name: "a", partitionIds }],
    }).results[0]!.partitions.map(({ errorCode }) => errorCode);

  test("isn't needed if the leader is available, and fails if no replica is", () => {
    const context = stage();
    apply(context, fencing(context, brokerIn(context, 2)));
    const { ELECTION_NOT_NEEDED, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
    const { PREFERRED_LEADER_NOT_AVAILABLE, ELIGIBLE_LEADERS_NOT_AVAILABLE } = ErrorCode;
    assert.deepEqual(codes(context, PREFERRED, [0, 1, 7]), [
      ELECTION_NOT_NEEDED,
      PREFERRED_LEADER_NOT_AVAILABLE,
      UNKNOWN_TOPIC_OR_PARTITION,
    ]);
    assert.deepEqual(codes(context, UNCLEAN, [0, 1]), [
      ELECTION_NOT_NEEDED,
      ELIGIBLE_LEADERS_NOT_AVAILABLE,
    ]);
    const all = planElectLeaders(context, { electionType: PREFERRED, topics: null });
    assert.deepEqual(
      all.results.flatMap(({ partitions }) => partitions.map(({ partitionId }) => partitionId)),
      [1],
      "partitions that need no election are omitted",
    );
  });
});

// `gofka.version`: what is rejected while a node runs the first release, when the level rises, and
// that it never falls.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { brokerKind } from "../../../src/actors/broker/messages.ts";
import { brokerOf } from "../../../src/actors/controller/bootstrap.ts";
import { controllerActor } from "../../../src/actors/controller/controller.ts";
import { requireLevel } from "../../../src/actors/controller/feature-levels.ts";
import { controllerRef } from "../../../src/actors/controller/messages.ts";
import { planUpdateFeatures } from "../../../src/actors/controller/operations/update-features.ts";
import type { PlanContext } from "../../../src/actors/controller/plan.ts";
import { raftNodeKind } from "../../../src/actors/raft-node/messages.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import type { BrokerRegistration } from "../../../src/metadata/image.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import {
  decodeMetadataRecord,
  encodeMetadataRecord,
} from "../../../protocol/src/kafka/records/metadata-record.ts";
import { RemoveTopicRecord } from "../../../protocol/src/kafka/records/metadata/09-remove-topic-record.ts";
import { Reader } from "../../../protocol/src/kafka/wire.ts";
import { ActorHarness } from "../../support/actor-harness.ts";
import { contextOf, idOf, settingsOf, cleanShutdown } from "./plan-context.ts";

const gofkaVersion = "gofka.version";

/** A registration from the first release, which doesn't list the feature. */
function oldBroker(brokerId: number): BrokerRegistration {
  const broker = brokerOf({ ...settingsOf(), nodeId: brokerId }, idOf(800 + brokerId));
  const features = broker.features.filter(({ name }) => name !== gofkaVersion);
  return { ...broker, brokerEpoch: 1, features };
}

function registered(broker: BrokerRegistration): MetadataRecord {
  return { kind: "RegisterBrokerRecord", value: { ...broker, isMigratingZkBroker: false } };
}

/** Three nodes at level 1. Those in `old` run the first release. */
function upgrading(old: readonly number[]): PlanContext {
  const context = contextOf({}, [1, 2, 3]);
  const first: MetadataRecord = {
    kind: "FeatureLevelRecord",
    value: { name: gofkaVersion, featureLevel: 0 },
  };
  const records = [first, ...old.map((brokerId) => registered(oldBroker(brokerId)))];
  context.image.advance({ records, lastOffset: context.image.lastOffset + records.length });
  return context;
}

describe("a feature that old nodes would misread", () => {
  test("is rejected with a list of the nodes to upgrade", () => {
    const { image } = upgrading([3, 2]);
    assert.deepEqual(requireLevel(image, "replicas"), {
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
      errorMessage:
        "Partitions with several replicas need gofka.version 2, and the cluster is at 1. These nodes " +
        "run an older Gofka: 2, 3. Upgrade them, or unregister those that are gone.",
    });
    assert.match(
      requireLevel(upgrading([]).image, "acls")!.errorMessage!,
      /^ACLs need .* a voter/i,
    );
  });

  test("is available immediately in a new cluster", () => {
    assert.equal(requireLevel(contextOf().image, "replicas"), undefined);
  });
});

describe("the encoded feature level", () => {
  const bytesOf = (featureLevel: number): Uint8Array =>
    encodeMetadataRecord({
      kind: "FeatureLevelRecord",
      value: { name: gofkaVersion, featureLevel },
    });

  test("looks like the removal of an unknown topic to the first release, from level 2 up", () => {
    for (const featureLevel of [1, 2, 3]) {
      const value = { name: gofkaVersion, featureLevel };
      const bytes = bytesOf(featureLevel);
      assert.deepEqual(decodeMetadataRecord(bytes), { kind: "FeatureLevelRecord", value });
      const [frame, type, version] = bytes;
      assert.deepEqual([frame, type, version], [1, featureLevel === 1 ? 12 : 9, 0]);
    }
    const seen = RemoveTopicRecord.at(0).decodeWhole(new Reader(bytesOf(2).subarray(3)));
    assert.equal(seen.topicId, "upgrade-this-Gofka-now");
  });
});

describe("UpdateFeatures", () => {
  const [upgrade, safe, unsafe] = [1, 2, 3];
  const plan = (context: PlanContext, level: number, upgradeType: number) =>
    planUpdateFeatures(context, [{ feature: gofkaVersion, level, upgradeType }]);

  test("can't raise the level above an old node's, or lower it", () => {
    const old = plan(upgrading([2]), 2, upgrade).results.errorMessage;
    assert.match(old!, /Broker 2 only supports versions 1-1$/);
    for (const upgradeType of [safe, unsafe]) {
      const lowered = plan(contextOf(), 1, upgradeType);
      assert.equal(lowered.results.errorCode, ErrorCode.INVALID_UPDATE_VERSION);
      assert.match(lowered.results.errorMessage!, /older releases would misread/);
    }
    assert.match(plan(contextOf(), 0, safe).results.errorMessage!, /only supports versions 1-2$/);
  });

  test("writes no record if the level is unchanged", () => {
    const nothing = { records: [], results: { errorCode: ErrorCode.NONE, errorMessage: null } };
    assert.deepEqual(plan(contextOf(), 2, upgrade), nothing);
    assert.deepEqual(plan(upgrading([2]), 1, upgrade), nothing);
  });
});

/** A controller that takes over a log written by an earlier release. Its Raft node is faked. */
class Leading {
  readonly #harness = new ActorHarness({
    kinds: [controllerActor],
    puppets: [
      [raftNodeKind, "0"],
      [brokerKind, "0"],
    ],
  });
  #lastOffset = -1;

  constructor(records: readonly MetadataRecord[], properties: Record<string, string> = {}) {
    this.#harness.spawn(controllerActor, "0", settingsOf(properties));
    this.#commit(records);
    this.#harness.tell(controllerRef(), "becameLeader", { term: 1 });
    this.commitProposed();
  }

  #commit(records: readonly MetadataRecord[]): void {
    const entries = records.map((record) => ({
      offset: ++this.#lastOffset,
      record: encodeMetadataRecord(record),
    }));
    const lastOffset = this.#lastOffset;
    this.#harness.tell(controllerRef(), "committed", { snapshot: false, entries, lastOffset });
  }

  /** Commits all proposals and returns their records. */
  commitProposed(): readonly MetadataRecord[] {
    const proposed = this.#harness.unanswered("propose").flatMap(({ args }) => {
      const { records } = args as { records: readonly Uint8Array[] };
      return records.map((bytes) => decodeMetadataRecord(bytes) as MetadataRecord);
    });
    if (proposed.length > 0) this.#commit(proposed);
    while (this.#harness.unanswered("propose").length > 0) {
      this.#harness.answer("propose", success({ lastOffset: this.#lastOffset }));
    }
    return proposed;
  }

  get isAskingForVoters(): boolean {
    return this.#harness.unanswered("describeQuorum").length > 0;
  }

  tellVoters(nodeIds: readonly number[]): void {
    const voters = nodeIds.map((nodeId) => ({ nodeId }));
    this.#harness.answer("describeQuorum", { voters });
  }

  /** Ends the broker's previous incarnation and registers a new one. */
  register(broker: BrokerRegistration) {
    const closed = { nodeId: broker.brokerId, detail: "" } as never;
    this.#harness.tell(controllerRef(), "peerClosed" as never, closed);
    const args = { broker, ...cleanShutdown };
    const answer = this.#harness.ask(controllerRef(), "registerBroker", args);
    const records = this.commitProposed();
    while (this.#harness.unanswered("confirm").length > 0) {
      this.#harness.answer("confirm", success({ end: this.#lastOffset + 1 }));
    }
    return { ...answer.value, records };
  }

  get stopReason(): string | undefined {
    return this.#harness.stopNodeReason;
  }

  get snapshots(): number {
    return this.#harness.take("snapshotTaken").length;
  }

  get logged() {
    return this.#harness.logged.splice(0);
  }
}

describe("a controller", () => {
  const metadataVersion = { name: "metadata.version", featureLevel: 30 };
  const earlier = [
    { kind: "FeatureLevelRecord", value: metadataVersion } as const,
    ...[1, 2, 3].map((brokerId) => registered(oldBroker(brokerId))),
  ];
  const raised: MetadataRecord = {
    kind: "FeatureLevelRecord",
    value: { name: gofkaVersion, featureLevel: 2 },
  };
  const newBroker = (brokerId: number) =>
    brokerOf({ ...settingsOf(), nodeId: brokerId }, idOf(700 + brokerId));

  test("raises the level once all brokers and voters are upgraded, then rejects old brokers", () => {
    const controller = new Leading(earlier);
    controller.register(newBroker(2));
    assert.equal(controller.isAskingForVoters, false, "broker 3 is old");
    assert.equal(
      controller.register(oldBroker(2)).errorCode,
      ErrorCode.NONE,
      "it may be downgraded",
    );
    controller.register(newBroker(2));
    controller.register(newBroker(3));
    controller.tellVoters([1, 2, 3, 4]);
    assert.deepEqual(controller.commitProposed(), [], "voter 4 isn't registered");
    controller.register(newBroker(4));
    controller.tellVoters([1, 2, 3, 4]);
    assert.deepEqual(controller.commitProposed(), [raised]);
    assert.equal(controller.isAskingForVoters, false);
    assert.deepEqual(
      controller.logged.map(({ fields }) => fields),
      [{ from: 1, to: 2 }],
    );

    for (let attempt = 0; attempt < 2; attempt++) {
      const { errorCode, records } = controller.register(oldBroker(3));
      assert.deepEqual([errorCode, records], [ErrorCode.UNSUPPORTED_VERSION, []]);
    }
    const [refused, ...more] = controller.logged;
    assert.deepEqual(refused!.fields, { brokerId: 3, supported: 1, needed: 2 });
    assert.deepEqual(more, [], "once is enough");
  });

  test("stops without taking a snapshot if the cluster's level is above its own", () => {
    const often = { "metadata.log.max.record.bytes.between.snapshots": "1" };
    const levels = [{ kind: "FeatureLevelRecord", value: metadataVersion } as const, raised];
    const current = new Leading(levels, often);
    assert.equal(current.stopReason, undefined);
    assert.ok(current.snapshots > 0);
    const late = new Leading(levels, { ...often, "internal.gofka.version.max": "1" });
    assert.match(late.stopReason!, /gofka\.version is above 1, .* install the release/);
    assert.equal(late.snapshots, 0);
  });
});

// Tests the replica checker with a disk that is lost while its node joins the in-sync set.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { MetadataImage } from "../../src/metadata/image.ts";
import type { MetadataRecord } from "../../protocol/src/kafka/records/metadata-record.ts";
import {
  decodeMetadataRecord,
  encodeMetadataRecord,
} from "../../protocol/src/kafka/records/metadata-record.ts";
import { disk } from "../../src/runtime/routine.ts";
import { ReplicaWatch } from "../src/checkers/replica-watch.ts";
import type { SimDisk } from "../src/twins/disk.ts";
import { Verdict } from "../src/core/verdict.ts";
import {
  encodeMetaProperties,
  META_PROPERTIES_FILE,
} from "../../src/storage/data-directory/meta-properties.ts";
import { batchOf, benchOf } from "../../test/support/log-fixtures.ts";

const TOPIC = "records";
const topicId = "TTTTTTTTTTTTTTTTTTTTTA";
const directoryIds = {
  first: "AAAAAAAAAAAAAAAAAAAAAA",
  second: "BBBBBBBBBBBBBBBBBBBBBA",
  third: "CCCCCCCCCCCCCCCCCCCCCA",
  another: "DDDDDDDDDDDDDDDDDDDDDA",
};
const JOINS = "a replica that joins the in-sync set has all acknowledged records";

function decoded(kind: MetadataRecord["kind"], value: object): MetadataRecord {
  const record = decodeMetadataRecord(encodeMetadataRecord({ kind, value } as never));
  assert.ok(record.kind !== "unknown");
  return record;
}

const registered = (brokerId: number, directoryId: string): MetadataRecord =>
  decoded("RegisterBrokerRecord", {
    brokerId,
    incarnationId: directoryId,
    brokerEpoch: brokerId,
    endPoints: [],
    features: [],
    rack: null,
    logDirs: [directoryId],
  });

/** Creates a node's disk, with or without the partition's first record. */
function diskOf(nodeId: number, directoryId: string, hasRecord: boolean): SimDisk {
  const { sim, start } = benchOf(nodeId);
  const { run } = start();
  const write = (path: string, bytes: Uint8Array): void => {
    run(disk("create", { path }));
    run(disk("write", { path, position: 0, chunks: [bytes] }));
    run(disk("datasync", { path }));
  };
  const properties = encodeMetaProperties({ clusterId: "cluster", nodeId, directoryId });
  write(`/data/${META_PROPERTIES_FILE}`, properties);
  const directory = `/data/${TOPIC}-0`;
  run(disk("makeDirectory", { path: directory }));
  if (hasRecord) write(`${directory}/00000000000000000000.log`, batchOf(0).bytes);
  run(disk("syncDirectory", { path: directory }));
  run(disk("syncDirectory", { path: "/data" }));
  return sim;
}

/** Three nodes. The third is out of sync, and may lack the record that the others acknowledged. */
class Stage {
  readonly disks: readonly SimDisk[][];
  readonly #image = new MetadataImage();
  readonly #verdict = new Verdict(() => 0);
  readonly #watch: ReplicaWatch;
  #offset = 0;

  constructor(thirdHasRecord: boolean) {
    this.disks = [
      [diskOf(1, directoryIds.first, true)],
      [diskOf(2, directoryIds.second, true)],
      [diskOf(3, directoryIds.third, thirdHasRecord)],
    ];
    this.#watch = new ReplicaWatch(this.#verdict, {
      topic: TOPIC,
      minInSync: 2,
      isSynced: true,
      disksOf: (nodeId) => this.disks[nodeId - 1]!,
      mayLackRecords: () => false,
      nodeCount: 3,
      nowMs: () => 0,
    });
    this.commit(
      registered(1, directoryIds.first),
      registered(2, directoryIds.second),
      registered(3, directoryIds.third),
      decoded("TopicRecord", { name: TOPIC, topicId }),
      decoded("PartitionRecord", {
        partitionId: 0,
        topicId,
        replicas: [1, 2, 3],
        isr: [1, 2],
        removingReplicas: [],
        addingReplicas: [],
        leader: 1,
        leaderEpoch: 0,
        partitionEpoch: 0,
        directories: [],
      }),
    );
    this.#watch.acknowledged(0, 0);
    assert.equal(this.broken, undefined);
  }

  get broken(): string | undefined {
    return this.#verdict.violation?.invariant;
  }

  commit(...records: readonly MetadataRecord[]): void {
    this.#offset += records.length;
    this.#image.advance({ records, lastOffset: this.#offset - 1 });
    this.#watch.committed(this.#image);
  }

  thirdLosesDisk(): void {
    this.disks[2]!.push(diskOf(3, directoryIds.another, false));
  }

  thirdJoins(): void {
    this.commit(decoded("PartitionChangeRecord", { partitionId: 0, topicId, isr: [1, 2, 3] }));
  }
}

describe("a replica that joins the in-sync set", () => {
  it("must have all acknowledged records", () => {
    const able = new Stage(true);
    able.thirdJoins();
    assert.equal(able.broken, undefined);
    const lacking = new Stage(false);
    lacking.thirdJoins();
    assert.equal(lacking.broken, JOINS);
  });

  it("may lose its disk before the change is committed", () => {
    const stage = new Stage(true);
    stage.thirdLosesDisk();
    stage.thirdJoins();
    assert.equal(stage.broken, undefined);
  });

  it("must have the records on its new disk once it has registered with it", () => {
    const stage = new Stage(true);
    stage.thirdLosesDisk();
    stage.commit(registered(3, directoryIds.another));
    stage.thirdJoins();
    assert.equal(stage.broken, JOINS);
  });
});

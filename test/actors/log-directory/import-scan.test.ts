import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { logDirectoryRef } from "../../../src/actors/log-directory/messages.ts";
import { encodeSnapshot } from "../../../src/metadata/snapshot-file.ts";
import type { MetadataRecordDraft } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { encodeMetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import {
  batchesOf,
  config,
  feature,
  joined,
  partition,
  producerIds,
  removal,
  topic,
  topicIdOf,
} from "../../support/kafka-metadata.ts";
import { Bench, DIRECTORY, TOPIC_IDS } from "./bench.ts";

describe("topics in Kafka's metadata log", () => {
  const METADATA = "__cluster_metadata-0";

  function benchWith(...records: readonly MetadataRecordDraft[]): Bench {
    const bench = new Bench();
    bench.writeMetaProperties();
    bench.makeDirectory(METADATA);
    const log = joined(batchesOf(["leader", [feature(25), ...records]]));
    bench.byHand.write(`${DIRECTORY}/${METADATA}/00000000000000000000.log`, log);
    return bench;
  }

  function warnings(bench: Bench): readonly string[] {
    return bench.harness.logged.filter(({ level }) => level === "warn").map(({ event }) => event);
  }

  it("keep their ids, partitions and configs, and get the highest known epoch", () => {
    const bench = benchWith(
      ...[topic(1, "orders"), partition(1, 0, { leaderEpoch: 7 }), partition(1, 1)],
      ...[config(2, "orders", "retention.ms", "5"), topic(2, "new"), partition(2, 0)],
    );
    bench.writePartition("orders-0", topicIdOf(1), [0, 3]);
    bench.writePartition("orders-1", null, [2]);
    assert.deepEqual(bench.scan().topics, [
      {
        name: "new",
        topicId: topicIdOf(2),
        partitionCount: 1,
        latestLeaderEpoch: 0,
        configs: {},
      },
      {
        name: "orders",
        topicId: topicIdOf(1),
        partitionCount: 2,
        latestLeaderEpoch: 7,
        configs: { "retention.ms": "5" },
      },
    ]);
    assert.deepEqual(warnings(bench), []);
  });

  it("ignore directories that have the same name but another topic id", () => {
    const bench = benchWith(topic(1, "orders"), partition(1, 0));
    bench.writePartition("orders-0", TOPIC_IDS[0], [0, 30]);
    bench.writePartition("orders-7", TOPIC_IDS[0]);
    const [found] = bench.scan().topics;
    assert.deepEqual(
      [found?.topicId, found?.partitionCount, found?.latestLeaderEpoch],
      [topicIdOf(1), 1, 0],
    );
  });

  it("exclude deleted topics, and include those known only from their directories", () => {
    const bench = benchWith(topic(1, "orders"), partition(1, 0), removal(1));
    bench.writePartition("orders-0", topicIdOf(1), [0, 3]);
    bench.writePartition("unheard-0", TOPIC_IDS[0], [4]);
    const { topics } = bench.scan();
    assert.deepEqual(topics, [
      {
        name: "unheard",
        topicId: TOPIC_IDS[0],
        partitionCount: 1,
        latestLeaderEpoch: 4,
        configs: null,
      },
    ]);
    assert.deepEqual(warnings(bench), [
      "did not import partition directories of topics that were deleted in Kafka",
    ]);
  });

  it("are imported if this node held any of their partitions", () => {
    const bench = benchWith(
      ...[topic(1, "both"), partition(1, 0), partition(1, 1, { replicas: [2, 3] })],
      ...[topic(2, "theirs"), partition(2, 0, { replicas: [2] })],
      ...[topic(3, "moved"), partition(3, 0, { replicas: [2] })],
    );
    bench.writePartition("moved-0", topicIdOf(3));
    assert.deepEqual(
      bench.scan().topics.map(({ name, partitionCount }) => [name, partitionCount]),
      [
        ["both", 2],
        ["moved", 1],
      ],
    );
    assert.deepEqual(warnings(bench), [
      "imported a topic with empty partitions: they have no replica on this node",
      "did not import a topic: it has no replica on this node",
    ]);
  });

  it("come with the cluster's configs, quotas and producer ids", () => {
    const entity = [{ entityType: "client-id", entityName: null }];
    const quota = { entity, key: "producer_byte_rate", value: 1_000, remove: false };
    const bench = benchWith(
      { kind: "ClientQuotaRecord", value: { ...quota, value: 5 } },
      { kind: "ClientQuotaRecord", value: quota },
      ...[producerIds(4_000), config(4, "", "log.retention.ms", "1")],
      ...[config(4, "1", "log.cleaner.threads", "2"), config(4, "2", "log.cleaner.threads", "3")],
    );
    assert.deepEqual(bench.scan().cluster, {
      metadataVersion: 25,
      nextProducerId: 4_000,
      ownConfigs: { "log.cleaner.threads": "2" },
      allBrokersConfigs: { "log.retention.ms": "1" },
      acls: [],
      tokens: [],
      scramUsers: [],
      quotas: [quota],
    });
  });

  it("are found by their directories if the log is damaged, with one warning", () => {
    const bench = benchWith(topic(1, "orders"), topic(1, "twice"));
    bench.writePartition("orders-0", TOPIC_IDS[0], [5]);
    const { topics, cluster } = bench.scan();
    assert.deepEqual(topics, [
      {
        name: "orders",
        topicId: TOPIC_IDS[0],
        partitionCount: 1,
        latestLeaderEpoch: 5,
        configs: null,
      },
    ]);
    assert.equal(cluster, null);
    assert.deepEqual(warnings(bench), [
      "cannot read Kafka's metadata log: topics are imported from their directories, without their configs",
    ]);
  });

  it("fail the scan if the log is unreadable, because they're imported only once", () => {
    const bench = benchWith(topic(1, "orders"), partition(1, 0));
    bench.harness.disk.failNext("read", "EACCES");
    const asked = bench.harness.ask(logDirectoryRef(), "scanForImport", {
      nodeId: 1,
      isAlone: true,
    });
    assert.equal(asked.value.ok ? "" : asked.value.fault, "EACCES");
    assert.equal(bench.scan().topics.length, 1);
  });
});

describe("the metadata.version that a directory was formatted with", () => {
  function scanOf(file: Uint8Array | string) {
    const bench = new Bench();
    bench.writeMetaProperties();
    if (typeof file === "string") bench.write("bootstrap.checkpoint", file);
    else bench.byHand.write(`${DIRECTORY}/bootstrap.checkpoint`, file);
    const { cluster } = bench.scan();
    return { cluster, warnings: bench.harness.logged.filter(({ level }) => level === "warn") };
  }

  function formattedWith(level: number): Uint8Array {
    const value = { name: "metadata.version", featureLevel: level };
    const record = encodeMetadataRecord({ kind: "FeatureLevelRecord", value });
    return encodeSnapshot({ endOffset: 0, epoch: 0 }, [record], 1_700_000_000_000);
  }

  it("applies to the new cluster", () => {
    const { cluster, warnings } = scanOf(formattedWith(7));
    assert.equal(cluster?.metadataVersion, 7);
    assert.deepEqual(cluster?.allBrokersConfigs, {});
    assert.deepEqual(warnings, []);
  });

  it("is all that a new multi-node cluster imports", () => {
    const bench = new Bench();
    bench.writeMetaProperties();
    bench.byHand.write(`${DIRECTORY}/bootstrap.checkpoint`, formattedWith(7));
    bench.writePartition("orders-0", TOPIC_IDS[0], [0, 3]);
    const { topics, cluster } = bench.scan(1, false);
    assert.deepEqual([topics, cluster?.metadataVersion], [[], 7]);
  });

  it("is unset if the file is empty or damaged, with a warning for damage", () => {
    assert.deepEqual(scanOf(""), { cluster: null, warnings: [] });
    const damaged = scanOf(formattedWith(7).subarray(0, 90));
    assert.equal(damaged.cluster, null);
    assert.equal(damaged.warnings.length, 1);
  });
});

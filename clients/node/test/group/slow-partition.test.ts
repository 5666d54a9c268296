// A slow partition fills the prefetch buffer, which must not stall the other partitions.

import assert from "node:assert/strict";
import { test } from "node:test";
import { GroupConsumer } from "../../src/group/group-consumer.ts";
import * as b from "../../../../protocol/src/kafka/record-batch.ts";
import { Stage } from "../stage.ts";

test("a slow partition's buffered batches don't block other partitions", () => {
  const stage = new Stage();
  const broker = stage.broker();
  broker.addTopic("t", 2);
  const write = (index: number, bytes: number): void => {
    const value = new Uint8Array(bytes);
    broker.partition("t", index).append(b.buildBatch([{ value, timestampMs: 5 }]));
  };
  write(0, 10);
  const found = { nodeId: 1, ...broker.address, errorCode: 0, errorMessage: null };
  broker.others.set("FindCoordinator", () => ({ coordinators: [{ key: "g", ...found }] }));
  broker.served.set(9, [1, 7]);
  broker.others.set("OffsetFetch", () => ({ topics: [], errorCode: 0 }));
  const fixedPartitions = [0, 1].map((partition) => ({ topic: "t", partition }));
  const options = {
    groupId: "g",
    fixedPartitions,
    offsetReset: "earliest",
    maxWaitMs: 50,
  } as const;
  const consumer = new GroupConsumer(stage.cluster(broker), { ...options, autoCommit: false });
  consumer.subscribe(["t"]);
  const handed = [0, 0];
  const poll = (): void => {
    let isDone = false;
    // The first partition stays busy with one batch for the whole test.
    const takes = ({ partition }: { partition: number }) => partition === 1 || handed[0] === 0;
    consumer.pollBatches(500, { partitionsMax: () => 2, takes }, (batches) => {
      for (const { partition } of batches) handed[partition]! += 1;
      isDone = true;
    });
    stage.until(() => isDone);
  };
  while (handed[0] === 0) poll();
  for (let count = 0; count < 9; count++) write(0, 4 * 2 ** 20);
  stage.pass(1_000);
  for (let count = 1; count <= 3; count++) {
    write(1, 10);
    for (let polls = 0; polls < 5 && handed[1]! < count; polls++) poll();
    assert.deepEqual(handed, [1, count]);
  }
});

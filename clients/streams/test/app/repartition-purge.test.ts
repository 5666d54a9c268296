// Processed records are deleted from the application's repartition topics, and from no others.

import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { Admin } from "../../../node/src/admin.ts";
import type { Cluster } from "../../../node/src/cluster.ts";
import { RepartitionPurge } from "../../src/app/member.ts";
import { repartitionTopicsOf } from "../../src/app/task-plan.ts";
import { StreamsBuilder, text } from "../../src/index.ts";

test("doesn't purge an input topic whose name looks like a repartition topic", () => {
  const builder = new StreamsBuilder();
  const input = "shop-of-ann-repartition";
  const stream = builder.stream(input, { key: text, value: text });
  stream.groupBy(({ value }) => value, { key: text, name: "by-word" }).count();
  const topology = builder.build();
  const own = repartitionTopicsOf({ topology, applicationId: "shop" });
  const deleted: string[] = [];
  const deleting = mock.method(Admin.prototype, "deleteRecords", (topic: string) => {
    deleted.push(topic);
  });
  let nowMs = 0;
  const cluster = { ports: { clock: { monotonicMs: () => nowMs } } } as unknown as Cluster;
  const purge = new RepartitionPurge(cluster, own);
  nowMs += 30_000;
  const topics = [input, "shop-by-word-repartition"];
  purge.maybeRun(() => topics.map((topic) => ({ topic, partition: 0, offset: 5 })));
  deleting.mock.restore();
  assert.deepEqual(deleted, ["shop-by-word-repartition"]);
});

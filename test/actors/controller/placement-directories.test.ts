import { strict as assert } from "node:assert";
import { test } from "node:test";
import { directoryFailure } from "../../../src/actors/controller/brokers.ts";
import { planCreateTopics } from "../../../src/actors/controller/operations/create-topics.ts";
import { DirectoryChooser } from "../../../src/actors/controller/placement.ts";
import type { PlanContext } from "../../../src/actors/controller/plan.ts";
import { execute, contextOf, directoryId, idOf } from "./plan-context.ts";

const [SECOND, THIRD] = [idOf(2), idOf(3)];

/** A cluster whose only broker has these data directories. */
function contextWith(logDirs: readonly string[]): PlanContext {
  const context = contextOf();
  const broker = context.image.brokers().get(1)!;
  const value = { ...broker, logDirs, isMigratingZkBroker: false };
  execute(context.image, { records: [{ kind: "RegisterBrokerRecord", value }], results: null });
  return context;
}

function create(context: PlanContext, name: string, partitionCount: number): readonly string[] {
  const topic = { name, partitionCount, replicationFactor: 1, assignments: [], configs: [] };
  const directories = new DirectoryChooser();
  execute(context.image, planCreateTopics({ ...context, directories }, [topic]));
  const { partitions } = context.image.topicByName(name)!;
  return partitions.flatMap((each) => each.directories);
}

test("places a new partition in the directory with the fewest, counting those of the same request", () => {
  const context = contextWith([directoryId, SECOND]);
  assert.deepEqual(create(context, "a", 3), [directoryId, SECOND, directoryId]);
  assert.deepEqual(create(context, "b", 2), [SECOND, directoryId]);
});

test("fills a new directory first", () => {
  const context = contextWith([directoryId]);
  assert.deepEqual(create(context, "a", 2), [directoryId, directoryId]);
  const broker = context.image.brokers().get(1)!;
  const value = { ...broker, logDirs: [directoryId, SECOND], isMigratingZkBroker: false };
  execute(context.image, { records: [{ kind: "RegisterBrokerRecord", value }], results: null });
  assert.deepEqual(create(context, "b", 3), [SECOND, SECOND, directoryId]);
});

test("skips a failed directory, and never removes the last one", () => {
  const context = contextWith([directoryId, SECOND]);
  const failed = directoryFailure(context, context.image.brokers().get(1)!, directoryId);
  execute(context.image, { records: failed, results: null });
  assert.deepEqual(create(context, "a", 2), [SECOND, SECOND]);
  assert.deepEqual(directoryFailure(context, context.image.brokers().get(1)!, SECOND), []);
  assert.deepEqual(directoryFailure(context, context.image.brokers().get(1)!, THIRD), []);
});

// A worker with one real partition on an in-memory disk, ready for a coordinator.

import { durabilityActor } from "../../../src/actors/durability/durability.ts";
import { partitionRef } from "../../../src/actors/partition/messages.ts";
import { partitionActor } from "../../../src/actors/partition/partition.ts";
import type { Disk } from "../../../src/runtime/ports.ts";
import { ActorHarness } from "../../support/actor-harness.ts";
import { newPartition, topicConfig } from "../partition/stage.ts";

export const TOPIC_ID = "OOOOOOOOOOOOOOOOOOOOOA";
export const partition = partitionRef(TOPIC_ID, 0);

/**
 * `kinds` are the coordinator's actor kinds; the caller spawns it. With `isHeld`, the disk is
 * paused.
 */
export function withPartition(
  topicName: string,
  kinds: readonly unknown[],
  disk: Disk,
  isHeld = false,
  puppets: readonly (readonly [kind: string, ...keys: string[]])[] = [],
): ActorHarness {
  disk.submit({ operation: "makeDirectory", args: { path: "/data" } }, () => {});
  const harness = new ActorHarness({
    kinds: [durabilityActor, partitionActor, ...kinds],
    puppets: [["broker", "0"], ["front-door", "0"], ...puppets],
    disk,
  });
  if (isHeld) harness.disk.hold(() => true);
  harness.spawn(durabilityActor, "0", { logDirectories: ["/data"] });
  harness.spawn(partitionActor, partition.key, {
    ...newPartition,
    topicId: TOPIC_ID,
    topicName,
    config: topicConfig({ "cleanup.policy": "compact" }),
  });
  return harness;
}

// Runs replicators against each other under random faults. A follower must always have what it
// acknowledges, and all replicas must converge once the faults stop.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ReplicaWorld } from "./replica-world.ts";

const SEEDS = Number(process.env["REPLICATION_SEEDS"] ?? 60);
const FIRST_SEED = Number(process.env["REPLICATION_FIRST_SEED"] ?? 1);
const NODES = 3;
const PARTITIONS = 4;

export function run(seed: number): ReplicaWorld {
  const world = new ReplicaWorld(seed, NODES, PARTITIONS);
  const { random } = world;
  let epoch = 0;
  let brokerEpoch = NODES;
  const elect = (index: number): void => world.elect(index, random.below(NODES), ++epoch);
  for (let index = 0; index < PARTITIONS; index++) elect(index);
  for (let round = 0; round < 200; round++) {
    const index = random.below(PARTITIONS);
    const [stream] = world.streams;
    const chance = random.float();
    if (chance < 0.6) world.produce(index, 1 + random.below(5), random.below(700));
    else if (chance < 0.65) elect(index);
    else if (chance < 0.68 && stream !== undefined) world.breakStream(stream);
    else if (chance < 0.71 && stream !== undefined) world.openStream(...stream.ends);
    else if (chance < 0.73) {
      const node = world.nodes[random.below(NODES)]!;
      node.start(++brokerEpoch);
      world.register();
      for (const [at, partition] of [...node.partitions.values()].entries()) {
        // Unsynced records are lost, so the node can't keep leading in the same epoch.
        partition.truncateTo(partition.endOffset - random.below(10));
        const { leads, leaderId, leaderEpoch } = partition.role;
        partition.role = { leads: false, leaderId: -1, leaderEpoch };
        if (leads) elect(at);
        else world.configure(node, at, leaderId, leaderEpoch);
      }
    } else if (chance < 0.76) {
      const leader = world.nodes.find((node) => node.partition(index).role.leads);
      leader?.partition(index).startAt(leader.partition(index).endOffset - random.below(20));
    }
    for (let steps = random.below(60); steps > 0; steps--) world.step();
  }
  for (let index = 0; index < PARTITIONS; index++) elect(index);
  world.settle();
  return world;
}

if (process.argv[2] === undefined)
  test(`followers have what they acknowledge, and all replicas converge (${SEEDS} seeds)`, () => {
    let claims = 0;
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      try {
        const world = run(seed);
        claims += world.claims;
        for (let index = 0; index < PARTITIONS; index++) {
          const replicas = world.nodes.map((node) => node.partition(index));
          const leader = replicas.find(({ role }) => role.leads)!;
          for (const [nodeId, replica] of replicas.entries()) {
            const where = `partition ${index} at node ${nodeId}`;
            assert.equal(replica.endOffset, leader.endOffset, where);
            const from = Math.max(replica.startOffset, leader.startOffset);
            const records = ({ batches }: typeof replica) =>
              batches.filter(({ base }) => base >= from).map(({ id }) => id);
            assert.deepEqual(records(replica), records(leader), where);
          }
        }
      } catch (error) {
        throw new Error(`seed ${seed}`, { cause: error });
      }
    }
    assert.ok(claims > SEEDS * 20, `only ${claims} claims`);
  });

// Checks liveness. A core (a majority of the voters) is healed while the other nodes stay faulty.
// Within a time limit, the core must create a topic, acknowledge a record and stabilize a group.

import type { Prng } from "../../../src/base/prng.ts";
import { GroupConsumer } from "../../../clients/node/src/group/group-consumer.ts";
import { Producer } from "../../../clients/node/src/producer.ts";
import { resolveTopicSettings } from "../../../src/config/topic-config.ts";
import { OFFSETS_TOPIC } from "../../../src/metadata/topic-names.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../protocol/src/kafka/messages/03-metadata.ts";
import type { SimNetwork } from "../twins/network.ts";
import type { SimNode } from "../worlds/sim-node.ts";
import type { ClusterClient } from "../workload/cluster-clients.ts";

const GROUPS = 6;
const AGAIN_MS = 200;
const POLL_MS = 500;
/**
 * After this many failed lookups in a row, a second apart, we conclude that the offsets topic needs
 * a node outside the core.
 */
const LOOKS_FOR_COORDINATOR = 45;
const metadataApi = { request: MetadataRequest, response: MetadataResponse };

export type LastingFault = "down" | "paused" | "cutOff" | "deaf" | "mute" | "slow";

/** The parts of the world that this check needs. */
export type LivenessContext = {
  readonly prng: Prng;
  readonly network: SimNetwork;
  readonly core: readonly SimNode[];
  readonly bad: readonly SimNode[];
  newClient(nodeId: number): ClusterClient;
  nodeIdOf(node: SimNode): number;
  mustHappen(what: string, condition: () => boolean): void;
};

/** Gives each node outside the core a fault that lasts until the world heals it. */
export function injectLastingFaults({
  prng,
  network,
  core,
  bad,
}: LivenessContext): readonly LastingFault[] {
  return bad.map((node) => {
    const how = prng.pick(["down", "paused", "cutOff", "deaf", "mute", "slow"] as const);
    const { disk } = node;
    if (how === "down") {
      node.staysDown = true;
      node.kill();
    } else if (how === "paused") node.pause();
    else if (how === "slow") disk.options = { ...disk.options, syncLatencyMs: 200 };
    for (const { name } of core) {
      if (how === "cutOff" || how === "deaf") network.cut(name, node.name);
      if (how === "cutOff" || how === "mute") network.cut(node.name, name);
    }
    return how;
  });
}

export function checkLiveness(liveness: LivenessContext): void {
  const { core, prng } = liveness;
  const nodeIds = core.map((node) => liveness.nodeIdOf(node));
  liveness.mustHappen("the core is up", () => core.every(({ state }) => state === "up"));
  const client = liveness.newClient(prng.pick(nodeIds));
  const { minInSyncReplicas } = resolveTopicSettings(core[0]!.config, {});
  const progress = new Progress(client, nodeIds, minInSyncReplicas);
  progress.makeTopic();
  liveness.mustHappen("the core creates a topic", () => progress.topic !== undefined);
  progress.produce();
  liveness.mustHappen("the core accepts a record", () => progress.isAcked);
  progress.join();
  progress.lookForCoordinator();
  liveness.mustHappen(
    "the core has a stable group",
    () => progress.isStable || progress.hasNoCoordinator,
  );
  // Only nodes that stay down count. A node that is restarting may still be advertised.
  const down = liveness.bad.filter(({ staysDown }) => staysDown);
  const gone = down.map((node) => liveness.nodeIdOf(node));
  progress.look();
  liveness.mustHappen("no client is sent to a dead node", () => progress.avoids(gone));
  client.life.end();
}

type Replicas = { readonly leaderId: number; readonly replicaNodes: readonly number[] };

class Progress {
  topic: string | undefined;
  isAcked = false;
  private readonly client: ClusterClient;
  private readonly nodeIds: readonly number[];
  private readonly minInSync: number;
  private readonly producer: Producer;
  private consumers: GroupConsumer[] = [];
  private attempts = 0;
  private looksInVain = 0;

  constructor(client: ClusterClient, nodeIds: readonly number[], minInSync: number) {
    this.client = client;
    this.nodeIds = nodeIds;
    this.minInSync = minInSync;
    this.producer = new Producer(client.cluster, { attemptsMax: 1_000 });
  }

  /**
   * Creates topics until one has a partition in the core. The controller doesn't know immediately
   * which nodes are dead.
   */
  makeTopic(): void {
    const { admin, cluster, life } = this.client;
    const name = `core-${this.attempts++}`;
    const again = (): void => void life.after(AGAIN_MS, "another topic", () => this.makeTopic());
    admin.createTopics([{ name, partitions: 5, replicationFactor: 1 }], (outcome) => {
      const code = outcome.ok ? outcome.value.topics[0]?.errorCode : undefined;
      if (code !== ErrorCode.NONE) return again();
      cluster.refresh([name], () => {
        if (this.inCore(name) === undefined) again();
        else this.topic = name;
      });
    });
  }

  produce(): void {
    const { topic } = this;
    if (topic === undefined) return;
    const index = this.inCore(topic) ?? 0;
    const record = { value: new Uint8Array(10), timestampMs: 0 };
    this.producer.send(topic, index, record, ({ kind }) => {
      if (kind === "ok") this.isAcked = true;
      else this.produce();
    });
  }

  /** Joins several groups, so that at least one has its coordinator in the core. */
  join(): void {
    const { topic } = this;
    if (topic === undefined) return;
    this.consumers = Array.from({ length: GROUPS }, (_, at) => {
      const options = { groupId: `core-group-${at}`, offsetReset: "earliest" } as const;
      const consumer = new GroupConsumer(this.client.cluster, options);
      consumer.subscribe([topic]);
      const poll = (): void =>
        consumer.poll(POLL_MS, () => void this.client.life.after(1, "poll", poll));
      poll();
      return consumer;
    });
  }

  get isStable(): boolean {
    return this.consumers.some(
      (consumer) => consumer.isSettled && consumer.assignment().length > 0,
    );
  }

  /**
   * Detects when the core can't host any group. The offsets topic has no leader if all its in-sync
   * replicas are outside the core or lost unsynced data. Its leader can't write if the core has
   * fewer than min.insync.replicas replicas. Only core nodes are queried, because a partitioned
   * node reports stale leaders.
   */
  lookForCoordinator(looks = 0): void {
    const { cluster, life } = this.client;
    const body = { topics: [{ name: OFFSETS_TOPIC }], allowAutoTopicCreation: false };
    const nodeId = this.nodeIds[looks % this.nodeIds.length]!;
    cluster.callBroker(nodeId, metadataApi, body, (outcome) => {
      if (outcome.ok) {
        const partitions = outcome.value.topics[0]?.partitions ?? [];
        const mayServe = partitions.some((partition) => this.mayStore(partition));
        this.looksInVain = mayServe ? 0 : this.looksInVain + 1;
      }
      if (this.isStable) return;
      life.after(1_000, "coordinator", () => this.lookForCoordinator(looks + 1));
    });
  }

  /** True if the core has the leader and enough replicas for a write. */
  private mayStore({ leaderId, replicaNodes }: Replicas): boolean {
    const within = replicaNodes.filter((id) => this.nodeIds.includes(id));
    const needed = Math.min(this.minInSync, replicaNodes.length);
    return this.nodeIds.includes(leaderId) && within.length >= needed;
  }

  get hasNoCoordinator(): boolean {
    return this.looksInVain >= LOOKS_FOR_COORDINATOR;
  }

  /** Keeps refreshing the topic's metadata. */
  look(): void {
    const { cluster, life } = this.client;
    if (this.topic === undefined) return;
    cluster.refresh([this.topic], () => void life.after(AGAIN_MS, "look", () => this.look()));
  }

  avoids(nodeIds: readonly number[]): boolean {
    const partitions = this.client.cluster.topic(this.topic ?? "")?.partitions;
    return [...(partitions?.values() ?? [])].every(({ leaderId }) => !nodeIds.includes(leaderId));
  }

  private inCore(topic: string): number | undefined {
    const partitions = this.client.cluster.topic(topic)?.partitions ?? new Map();
    for (const [index, { leaderId }] of partitions) {
      if (this.nodeIds.includes(leaderId)) return index;
    }
    return undefined;
  }
}

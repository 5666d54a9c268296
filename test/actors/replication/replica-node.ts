// One node of a replica world (replica-world.ts): a replicator, its model partitions, and its bulk
// lane.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { Environment, PeerCommand } from "../../../src/runtime/actor.ts";
import { partitionRef } from "../../../src/actors/partition/messages.ts";
import type { Self } from "../../../src/actors/replication/events.ts";
import { replicatorActor } from "../../../src/actors/replication/replicator.ts";
import type { ModelPartition } from "./model-partition.ts";
import type { ReplicaWorld, Stream } from "./replica-world.ts";

type Handler = (args: unknown) => void;
type Handlers = Readonly<Record<string, Handler>>;
type AskOptions = { readonly context: unknown; readonly into: string };

export const TOPIC = "topic";

export class ReplicaNode {
  readonly world: ReplicaWorld;
  readonly nodeId: number;
  readonly partitions = new Map<string, ModelPartition>();
  brokerEpoch = 0;
  replicator!: Handlers;
  /** Nodes that the replicator has dialed. */
  readonly dialled = new Set<number>();
  /** Open streams, as this node sees them. */
  readonly streams = new Map<number, Stream>();
  readonly logged: string[] = [];
  /** Number of messages that the replicator has received. */
  received = 0;

  constructor(world: ReplicaWorld, nodeId: number) {
    this.world = world;
    this.nodeId = nodeId;
  }

  get name(): string {
    return `${this.nodeId}#${this.brokerEpoch}`;
  }

  partition(index: number): ModelPartition {
    return this.partitions.get(partitionRef(TOPIC, index).key)!;
  }

  /** Restarts the node. Messages in flight to its previous run are dropped. */
  start(brokerEpoch: number): void {
    const { world, nodeId } = this;
    world.forget(this.name);
    this.brokerEpoch = brokerEpoch;
    this.dialled.clear();
    this.streams.clear();
    for (const partition of this.partitions.values()) partition.watchers.clear();
    const run = this.name;
    const environment: Environment = {
      wallMs: () => world.nowMs,
      monotonicMs: () => world.nowMs,
      standstills: () => 0,
      uint32: () => world.random.uint32(),
      bytes: (length) => new Uint8Array(length),
    };
    const settings = {
      nodeId,
      clusterId: "cluster",
      config: world.config,
      batchBytesMax: 20_000_000,
    };
    this.replicator = replicatorActor.create(settings, this.#outbox(run), environment) as never;
  }

  tell(kind: string, args: unknown, from = "test"): void {
    this.world.put(`${from}>${this.name}`, () => this.receive(kind, args));
  }

  receive(kind: string, args: unknown): void {
    this.received += 1;
    this.replicator[`on${kind[0]!.toUpperCase()}${kind.slice(1)}`]!(args);
  }

  #outbox(run: string): never {
    const { world } = this;
    const partition = (key: string): ModelPartition => this.partitions.get(key)!;
    const toPartition = (key: string, act: () => void): void =>
      world.put(`${run}>${run} ${key}`, act);
    return {
      self: { kind: "replicator", key: "0" },
      workerIndex: 0,
      workerCount: 1,
      tell: (to: { kind: string; key: string }, kind: string, args: never) => {
        if (to.kind === "replicator") return this.tell(kind, args, run);
        toPartition(to.key, () => {
          if (kind === "watchLog") this.watch(to.key, args);
          else if (kind === "unwatchLog") partition(to.key).watchers.clear();
          else if (kind === "replicaAt") world.onReplicaAt(this, to.key, args);
          else partition(to.key).leaderAt(args);
        });
      },
      ask: (to: { key: string }, kind: "replicate", args: never, { context, into }: AskOptions) => {
        toPartition(to.key, () => {
          const asked = this.partitions.get(to.key);
          const outcome: Outcome<unknown> =
            asked === undefined
              ? failure("noSuchActor", `no partition ${to.key}`)
              : success(asked[kind](args));
          this.tell(into, { outcome, context }, `${run} ${to.key}`);
        });
      },
      run: () => {},
      startTimer: (name: string, delayMs: number, kind: keyof Self) =>
        world.startTimer(`${run} ${name}`, delayMs, () => this.tell(kind, {}, `${run} timer`)),
      peer: (command: PeerCommand) => world.peer(this, command),
      log: (_: string, event: string, fields: object) =>
        this.logged.push(`${event} ${JSON.stringify(fields)}`),
    } as never;
  }

  watch(key: string, { leaderEpoch }: { leaderEpoch: number }): void {
    const partition = this.partitions.get(key)!;
    if (partition.role.leads && partition.role.leaderEpoch === leaderEpoch) {
      partition.watchers.add(key);
      this.grown(key);
    } else this.grown(key, 6, leaderEpoch);
  }

  grown(
    key: string,
    errorCode = 0,
    leaderEpoch = this.partitions.get(key)!.role.leaderEpoch,
  ): void {
    const partition = this.partitions.get(key)!;
    const { endOffset: logEndOffset, startOffset: logStartOffset, highWatermark } = partition;
    const args = {
      partition: key,
      leaderEpoch,
      logEndOffset,
      logStartOffset,
      highWatermark,
      errorCode,
    };
    this.tell("logGrown", args, `${this.name} ${key}`);
  }
}

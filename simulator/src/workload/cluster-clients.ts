// The clients of a cluster world. Each bootstraps from its own node and runs its part of the plan
// in order: creating topics, deleting them, or producing. Requests and results are recorded for the
// checkers.

import type { Prng } from "../../../src/base/prng.ts";
import { Admin } from "../../../clients/node/src/admin.ts";
import { Cluster } from "../../../clients/node/src/cluster.ts";
import { Producer } from "../../../clients/node/src/producer.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { TopicOperation } from "../checkers/topic-register.ts";
import { SimClock } from "../twins/clock.ts";
import type { SimWall } from "../twins/clock.ts";
import type { ClusterOperation, ClusterPlan } from "../worlds/cluster/plan.ts";
import { Freezer } from "../core/freezer.ts";
import { Life } from "../core/life.ts";
import type { SimNetwork } from "../twins/network.ts";
import { asAdmin } from "../worlds/cluster/security.ts";
import { SimRandom } from "../twins/random.ts";
import type { Scheduler } from "../core/scheduler.ts";
import { SimMachine, SimSockets } from "../twins/sockets.ts";

export const CLIENT_PORT = 9092;
/** Has one partition per node, and is never deleted. */
export const RECORDS_TOPIC = "records";
const REQUEST_TIMEOUT_MS = 5_000;

export type ClusterClient = {
  readonly name: string;
  readonly prng: Prng;
  readonly admin: Admin;
  readonly cluster: Cluster;
  readonly life: Life;
};

export type AckedRecord = {
  readonly partition: number;
  readonly offset: number;
  readonly value: string;
  readonly sentMs: number;
};

type Change = Pick<ClusterOperation, "topic"> & { readonly kind: "create" | "delete" };

export class ClusterClients {
  /** Creations and deletions by topic name. */
  readonly changes = new Map<string, TopicOperation[]>();
  readonly acked: AckedRecord[] = [];
  /** Called as soon as a record is acknowledged. */
  onAcked: (record: AckedRecord) => void = () => {};
  private readonly scheduler: Scheduler;
  private readonly network: SimNetwork;
  private readonly machines: Map<string, SimMachine>;
  private readonly wall: SimWall;
  private readonly logsIn: boolean;
  private readonly working: Life[] = [];
  private made = 0;
  private sent = 0;

  constructor(
    scheduler: Scheduler,
    network: SimNetwork,
    machines: Map<string, SimMachine>,
    wall: SimWall,
    logsIn = false,
  ) {
    this.logsIn = logsIn;
    this.scheduler = scheduler;
    this.network = network;
    this.machines = machines;
    this.wall = wall;
  }

  /** Creates a client that bootstraps from the given node. */
  newClient(nodeId: number, freezer = new Freezer()): ClusterClient {
    this.made += 1;
    const name = `client${this.made}`;
    const life = new Life(this.scheduler, name);
    const prng = this.scheduler.stream(name);
    const machine = new SimMachine(this.network, name);
    this.machines.set(name, machine);
    const ports = {
      sockets: freezer.sockets(new SimSockets(life, machine, this.machines)),
      clock: freezer.clock(new SimClock(life, this.wall, prng.stream("clock"), 0.5)),
      random: new SimRandom(prng.stream("random")),
    };
    const cluster = new Cluster(ports, {
      bootstrap: [{ host: nameOf(nodeId), port: CLIENT_PORT }],
      clientId: name,
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      allowAutoTopicCreation: false,
      ...(this.logsIn ? asAdmin(ports.random) : {}),
    });
    return { name, prng: prng.stream("doing"), admin: new Admin(cluster), cluster, life };
  }

  begin({ config, operations }: ClusterPlan): void {
    const own = new Map<number, ClusterOperation[]>();
    for (const operation of operations) {
      const list = own.get(operation.client) ?? [];
      own.set(operation.client, list);
      list.push(operation);
    }
    for (const [client, list] of [...own].sort(([a], [b]) => a - b)) {
      this.work(this.newClient((client % config.nodes) + 1), list);
    }
  }

  /** Stops the clients. Pending operations keep an unknown outcome. */
  end(): void {
    for (const life of this.working) life.end();
  }

  get changeCount(): number {
    return [...this.changes.values()].reduce((sum, { length }) => sum + length, 0);
  }

  private work(client: ClusterClient, operations: readonly ClusterOperation[]): void {
    const { life, cluster } = client;
    this.working.push(life);
    const beganMs = this.scheduler.nowMs();
    const producer = new Producer(cluster, { lingerMs: 1, attemptsMax: 1_000 });
    let at = 0;
    const next = (): void => {
      const operation = operations[at++];
      if (operation === undefined) return;
      const { kind } = operation;
      const waitMs = Math.max(0.001, beganMs + operation.atMs - this.scheduler.nowMs());
      life.after(waitMs, "next operation", () => {
        if (kind !== "produce") return this.change(client.admin, { ...operation, kind }, next);
        this.produce(producer, `producer ${operation.client}`, operation.topic);
        next();
      });
    };
    next();
  }

  private change(admin: Admin, { kind, topic: number }: Change, done: () => void): void {
    const topic = `topic-${number}`;
    const fromMs = this.scheduler.nowMs();
    const list = this.changes.get(topic) ?? [];
    this.changes.set(topic, list);
    const place = list.push({ operation: kind, outcome: "unknown", fromMs, toMs: Infinity }) - 1;
    const note = (code: number | undefined): void => {
      const outcome = outcomeOf(code);
      const toMs = outcome === "unknown" ? Infinity : this.scheduler.nowMs();
      list[place] = { operation: kind, outcome, fromMs, toMs };
      done();
    };
    if (kind === "create") {
      admin.createTopics([{ name: topic, partitions: 2, replicationFactor: 1 }], (outcome) =>
        note(outcome.ok ? outcome.value.topics[0]?.errorCode : undefined),
      );
    } else {
      admin.deleteTopics([topic], (outcome) =>
        note(outcome.ok ? outcome.value.responses[0]?.errorCode : undefined),
      );
    }
  }

  private produce(producer: Producer, name: string, partition: number): void {
    const value = `${name} record ${this.sent++}`;
    const record = { value: new TextEncoder().encode(value), timestampMs: this.wall.at(0) };
    const sentMs = this.scheduler.nowMs();
    producer.send(RECORDS_TOPIC, partition, record, (delivery) => {
      if (delivery.kind !== "ok") return;
      const acked = { partition, offset: delivery.offset, value, sentMs };
      this.acked.push(acked);
      this.onAcked(acked);
    });
  }
}

export function nameOf(nodeId: number): string {
  return `node-${nodeId}`;
}

function outcomeOf(code: number | undefined): TopicOperation["outcome"] {
  switch (code) {
    case ErrorCode.NONE:
      return "done";
    case ErrorCode.TOPIC_ALREADY_EXISTS:
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      return "refused";
    default:
      return "unknown";
  }
}

// One identity's access to one cluster. Routes reach Kafka only through a caller's clients, so they
// can do nothing that the caller couldn't do over Kafka's protocol.

import type { KafkaAdmin } from "../../clients/node/src/index.ts";
import { Kafka } from "../../clients/node/src/index.ts";
import type { Cluster, Login } from "./cluster.ts";
import { ApiError } from "./errors.ts";

/** State that is kept per caller, such as a cache or a producer. */
export type CallerState = { close(): void | Promise<void> };

export class Caller {
  readonly cluster: Cluster;
  readonly clusterId: string;
  readonly principal: string | null;
  readonly kafka: Kafka;
  readonly admin: KafkaAdmin;
  readonly #states = new Map<unknown, CallerState>();

  static async connect(cluster: Cluster, login: Login): Promise<Caller> {
    const kafka = new Kafka(login.options);
    const admin = kafka.admin();
    try {
      const { clusterId } = await admin.describeCluster();
      return new Caller({ cluster, clusterId, principal: login.principal, kafka, admin });
    } catch (error) {
      await admin.disconnect();
      throw error;
    }
  }

  private constructor(
    parts: Pick<Caller, "cluster" | "clusterId" | "principal" | "kafka" | "admin">,
  ) {
    this.cluster = parts.cluster;
    this.clusterId = parts.clusterId;
    this.principal = parts.principal;
    this.kafka = parts.kafka;
    this.admin = parts.admin;
  }

  /** Returns this caller's instance of a class, and creates it on first use. */
  state<T extends CallerState>(State: new (caller: Caller) => T): T {
    if (!this.#states.has(State)) this.#states.set(State, new State(this));
    return this.#states.get(State) as T;
  }

  checkWritable(): void {
    const { isReadOnly, name } = this.cluster;
    if (isReadOnly) throw new ApiError(403, `cluster "${name}" is read-only in this console`);
  }

  async close(): Promise<void> {
    await Promise.allSettled([...this.#states.values()].map(async (state) => state.close()));
    await this.admin.disconnect();
  }
}

// Finds the coordinator of a group or transactional id, and sends requests to it on dedicated
// connections. A join blocks for the whole rebalance and responses arrive in order, so joins use
// one connection and all other requests use another.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../../protocol/src/base/outcome.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from "../../../../protocol/src/kafka/messages/10-find-coordinator.ts";
import type { Draft, Infer, Message, Shape } from "../../../../protocol/src/kafka/schema.ts";
import type { SocketAddress } from "../../../../protocol/src/ports.ts";
import type { Cluster, ConnectionSlot } from "../cluster.ts";
import type { ApiPair } from "../connection.ts";

/** FindCoordinator key types. */
export const CoordinatorType = { GROUP: 0, TRANSACTION: 1 } as const;
const BATCHED_FROM_VERSION = 4;

const findApi = { request: FindCoordinatorRequest, response: FindCoordinatorResponse };

type LookupCallback = (outcome: Outcome<number>) => void;
type CoordinatorCall = { readonly timeoutMs?: number; readonly parked?: boolean };

export class CoordinatorLink {
  private readonly cluster: Cluster;
  private readonly id: string;
  private readonly keyType: number;
  private readonly slot: ConnectionSlot;
  private readonly parkingSlot: ConnectionSlot;
  private nodeId: number | undefined;
  private waiting: LookupCallback[] = [];
  /** The broker whose last lookup failed or went stale. It may be cut off from the cluster. */
  private inVain: SocketAddress | undefined;
  private asked: SocketAddress | undefined;

  constructor(cluster: Cluster, id: string, keyType: number = CoordinatorType.GROUP) {
    this.cluster = cluster;
    this.id = id;
    this.keyType = keyType;
    this.slot = cluster.openSlot();
    this.parkingSlot = cluster.openSlot();
  }

  /**
   * Sends a request to the coordinator. After a connection failure, the next call looks the
   * coordinator up again.
   */
  call<Q extends Shape, R extends Shape>(
    api: ApiPair<Q, R>,
    body: Draft<Message<Q>> | ((version: number) => Draft<Message<Q>>),
    done: (outcome: Outcome<Infer<Message<R>>>) => void,
    { parked = false, ...options }: CoordinatorCall = {},
  ): void {
    this.find((found) => {
      if (!found.ok) return done(found);
      const slot = parked ? this.parkingSlot : this.slot;
      const onResponse = (outcome: Outcome<Infer<Message<R>>>): void => {
        // An unsupported request doesn't mean that the coordinator moved.
        const isRefusal = !outcome.ok && outcome.fault === "refused";
        if (!outcome.ok && !isRefusal && this.nodeId === found.value) this.forget();
        done(outcome);
      };
      this.cluster.callBroker(found.value, api, body, onResponse, { ...options, slot });
    });
  }

  get isKnown(): boolean {
    return this.nodeId !== undefined;
  }

  /**
   * Forgets a coordinator that moved. The next lookup uses another broker, since the last one may
   * have stale metadata.
   */
  forget(): void {
    if (this.nodeId !== undefined) this.inVain = this.asked;
    this.nodeId = undefined;
  }

  close(): void {
    this.cluster.closeSlot(this.slot);
    this.cluster.closeSlot(this.parkingSlot);
  }

  private find(found: LookupCallback): void {
    if (this.nodeId !== undefined) return found(success(this.nodeId));
    this.waiting.push(found);
    if (this.waiting.length > 1) return;
    const { id, keyType } = this;
    const body = (version: number): Draft<typeof FindCoordinatorRequest> =>
      version >= BATCHED_FROM_VERSION ? { keyType, coordinatorKeys: [id] } : { key: id, keyType };
    const onResponse = (outcome: Outcome<Infer<typeof FindCoordinatorResponse>>): void => {
      const answer = outcome.ok ? this.learn(outcome.value) : outcome;
      this.inVain = answer.ok ? undefined : this.asked;
      for (const found of this.waiting.splice(0)) found(answer);
    };
    // A closed client calls back synchronously.
    this.asked = this.cluster.callAny(findApi, body, onResponse, { notAt: this.inVain });
  }

  private learn(response: Infer<typeof FindCoordinatorResponse>): Outcome<number> {
    const { errorCode, nodeId, host, port } = response.coordinators[0] ?? response;
    if (errorCode !== ErrorCode.NONE) return failure("refused", describeError(errorCode).name);
    this.cluster.introduce(nodeId, { host, port });
    this.nodeId = nodeId;
    return success(nodeId);
  }
}

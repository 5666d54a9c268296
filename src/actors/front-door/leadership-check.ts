// Checks whether this node may still serve the partitions that it leads. After a standstill
// (SIGSTOP or a suspended machine), another node may have taken over. Until this node finds out, it
// would serve stale data and accept records that are later lost, so it asks the controller first.
// The controller replies once a majority has confirmed its own leadership, and the reply is
// delivered once every worker here has the metadata of that moment.
//
// A busy worker can also stall briefly, so requests wait for the reply and are only rejected if it
// takes too long. Partitions with a single replica are always served, because
// NOT_LEADER_OR_FOLLOWER makes clients resend a batch after later ones.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { GOFKA_VERSION, levelOf } from "../../metadata/features.ts";
import type { PartitionRegistration } from "../../metadata/image.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, SharedSignal, sleep } from "../../runtime/routine.ts";
import { controllerRef } from "../controller/messages.ts";
import type { FrontDoorServices } from "./services.ts";

const REPLICAS_FROM_LEVEL = 2;
/** A controller that also stalled may never reply. */
const TIMEOUT_MS = 1_000;
const ASK_AGAIN_MS = 50;

export class LeadershipCheck {
  readonly #services: FrontDoorServices;
  /** True if the node has no quorum listener. */
  readonly #isAlone: boolean;
  /** Number of standstills that the controller has cleared. */
  #settled = 0;
  #isAsking = false;
  /** True if the controller timed out or returned an error. */
  #isUnanswered = false;
  readonly #answered = new SharedSignal();
  #isBehind = false;

  constructor(services: FrontDoorServices) {
    this.#services = services;
    this.#isAlone = services.config.quorum.listen === null;
  }

  /**
   * True while a stalled disk keeps this node from following the metadata, so it can't see leader
   * changes.
   */
  get isBehind(): boolean {
    return this.#isBehind && this.#hasOthers;
  }

  noteBehind(isBehind: boolean): void {
    this.#isBehind = isBehind;
  }

  /**
   * Whether this node may serve a partition that its metadata says it leads. Called for every
   * partition of a request.
   */
  mayServe({ replicas }: PartitionRegistration): boolean {
    return (this.isConfirmed && !this.isBehind) || replicas.length === 1;
  }

  /** Whether leadership has been confirmed since the last standstill. If not, starts a check. */
  get isConfirmed(): boolean {
    if (this.#services.environment.standstills() === this.#settled || !this.#hasOthers) return true;
    if (!this.#isAsking) {
      this.#isAsking = true;
      this.#services.out.run(this.#settle());
    }
    return false;
  }

  /**
   * Whether another node could take over. Version 0.1.0 has no replication, and its controller
   * can't answer the check.
   */
  get #hasOthers(): boolean {
    const { image } = this.#services;
    if (this.#isAlone || image.brokers().size < 2) return false;
    return levelOf(image, GOFKA_VERSION) >= REPLICAS_FROM_LEVEL;
  }

  /**
   * Asks the controller even without a standstill, because a partitioned node doesn't learn about
   * new leaders. Use this for responses that later writes depend on.
   */
  *confirm(): Routine<boolean> {
    return !this.#hasOthers || (yield* this.#askController());
  }

  /**
   * Waits at most a second for `isConfirmed`. Returns immediately if the controller is known to be
   * unresponsive.
   */
  *awaitConfirmation(): Routine<void> {
    if (this.isConfirmed || this.#isUnanswered) return;
    yield* this.#answered.wait(TIMEOUT_MS);
  }

  *#settle(): Routine<void> {
    const { environment } = this.#services;
    while (environment.standstills() !== this.#settled && !this.#services.isDraining) {
      const count = environment.standstills();
      if (yield* this.#askController()) {
        this.#settled = count;
        continue;
      }
      this.#isUnanswered = true;
      this.#answered.fire();
      yield* sleep(ASK_AGAIN_MS);
    }
    this.#isAsking = false;
    this.#isUnanswered = false;
    this.#answered.fire();
  }

  *#askController(): Routine<boolean> {
    const { nodeId: brokerId, image } = this.#services;
    const { brokerEpoch = -1 } = image.brokers().get(brokerId) ?? {};
    // An empty AlterPartition request is a no-op.
    const nothing = { brokerId, brokerEpoch, partitions: [] };
    const answer = yield* ask(controllerRef(), "alterPartition", nothing, TIMEOUT_MS);
    return answer.ok && answer.value.errorCode === ErrorCode.NONE;
  }
}

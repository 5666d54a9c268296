// Whether this node may still serve the partitions that it leads. After a standstill (SIGSTOP, a suspended machine)
// another node may lead them, and this one hasn't heard of it yet: it would serve old data, and accept records that are
// lost later. So it asks the controller first. The controller answers once a majority has confirmed that it leads, and
// the answer counts when every worker here has the metadata of that moment.
//
// A busy worker stands still for a moment as well. So requests wait for the answer, and are refused only if it
// doesn't come soon. A partition that no other node has a replica of is always served: clients that get
// NOT_LEADER_OR_FOLLOWER send the batch again behind later ones.

import { GOFKA_VERSION, levelOf } from "../../metadata/features.ts";
import type { PartitionRegistration } from "../../metadata/image.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, SharedSignal, sleep } from "../../runtime/routine.ts";
import { controllerRef } from "../controller/messages.ts";
import type { FrontDoorServices } from "./services.ts";

const REPLICAS_FROM_LEVEL = 2;
/** A controller that stood still as well may never answer. */
const TIMEOUT_MS = 1_000;
const ASK_AGAIN_MS = 50;

export class LeadershipCheck {
  readonly #services: FrontDoorServices;
  /** The node listens for no other nodes. */
  readonly #isAlone: boolean;
  /** Number of standstills that the controller has been asked about. */
  #settled = 0;
  #isAsking = false;
  /** The controller didn't answer in time, or refused. */
  #isUnanswered = false;
  readonly #answered = new SharedSignal();
  #isBehind = false;

  constructor(services: FrontDoorServices) {
    this.#services = services;
    this.#isAlone = services.config.quorum.listen === null;
  }

  /** A disk keeps this node from following the metadata, so it doesn't know which nodes have taken over. */
  get isBehind(): boolean {
    return this.#isBehind && this.#hasOthers;
  }

  noteBehind(isBehind: boolean): void {
    this.#isBehind = isBehind;
  }

  /** Whether it may serve a partition that it leads according to its metadata. Asked for each one of a request. */
  mayServe({ replicas }: PartitionRegistration): boolean {
    return (this.isConfirmed && !this.isBehind) || replicas.length === 1;
  }

  /** Whether no other node can have taken over anything since the last standstill. */
  get isConfirmed(): boolean {
    if (this.#services.environment.standstills() === this.#settled || !this.#hasOthers) return true;
    if (!this.#isAsking) {
      this.#isAsking = true;
      this.#services.out.run(this.#settle());
    }
    return false;
  }

  /** Whether another node could lead what this one leads. Nodes of 0.1.0 have no replicas, and can't answer. */
  get #hasOthers(): boolean {
    const { image } = this.#services;
    if (this.#isAlone || image.brokers().size < 2) return false;
    return levelOf(image, GOFKA_VERSION) >= REPLICAS_FROM_LEVEL;
  }

  /**
   * Asks the controller even if there was no standstill: a node that is cut off doesn't hear that another one leads.
   * For answers that later writes depend on.
   */
  *confirm(): Routine<boolean> {
    return !this.#hasOthers || (yield* this.#askController());
  }

  /** Waits until `isSure`, for at most a second. Doesn't wait while the controller is known to be silent. */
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
    // It changes nothing.
    const nothing = { brokerId, brokerEpoch, partitions: [] };
    const answer = yield* ask(controllerRef(), "alterPartition", nothing, TIMEOUT_MS);
    return answer.ok && answer.value.errorCode === ErrorCode.NONE;
  }
}

// The active controller raises `gofka.version` as soon as every registered broker and every voter
// supports the latest level. The level is never lowered.

import { GOFKA_VERSION, levelOf } from "../../metadata/features.ts";
import type { MetadataImage } from "../../metadata/image.ts";
import type { ArgsOf, Outbox } from "../../runtime/actor.ts";
import { raftNodeRef } from "../raft-node/messages.ts";
import type { ControllerSelf } from "./events.ts";
import { olderThan } from "./feature-levels.ts";
import type { Proposer } from "./proposer.ts";

export class LevelRaiser {
  readonly #out: Pick<Outbox<ControllerSelf>, "ask" | "log">;
  readonly #proposer: Proposer;
  readonly #latest: number;
  #isAsking = false;

  constructor(
    out: Pick<Outbox<ControllerSelf>, "ask" | "log">,
    proposer: Proposer,
    latest: number,
  ) {
    this.#out = out;
    this.#proposer = proposer;
    this.#latest = latest;
  }

  /**
   * Checks whether the level can be raised. Only the Raft node knows the voters, so it's asked
   * first.
   */
  moved(): void {
    if (this.#isAsking || this.#raisable === undefined) return;
    this.#isAsking = true;
    const options = { timeoutMs: Infinity, context: {}, into: "votersTold" } as const;
    this.#out.ask(raftNodeRef(), "describeQuorum", {}, options);
  }

  votersTold({ outcome }: ArgsOf<ControllerSelf, "votersTold">): void {
    this.#isAsking = false;
    const image = this.#raisable;
    if (image === undefined || !outcome.ok) return;
    // All registered brokers support the level, so each voter only has to be registered.
    const { voters } = outcome.value;
    if (!voters.every(({ nodeId }) => image.brokers().has(nodeId))) return;
    const value = { name: GOFKA_VERSION, featureLevel: this.#latest };
    this.#out.log("info", "all nodes run this release: raising gofka.version", {
      from: levelOf(image, GOFKA_VERSION),
      to: this.#latest,
    });
    this.#proposer.propose([{ kind: "FeatureLevelRecord", value }]);
  }

  /** The proposed image, if this controller is active and all brokers support a higher level. */
  get #raisable(): MetadataImage | undefined {
    const { image } = this.#proposer;
    if (image === undefined || levelOf(image, GOFKA_VERSION) >= this.#latest) return undefined;
    return olderThan(image, this.#latest).length === 0 ? image : undefined;
  }
}

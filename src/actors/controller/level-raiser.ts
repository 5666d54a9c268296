// Raises `gofka.version` where this controller leads: as soon as every registered broker and every voter
// supports the latest level (ADR 0018). Nothing lowers it again.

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

  /** The metadata has moved. Who votes is known to the Raft node alone. */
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
    // One that is registered supports the level, as all do that are.
    const { voters } = outcome.value;
    if (!voters.every(({ nodeId }) => image.brokers().has(nodeId))) return;
    const value = { name: GOFKA_VERSION, featureLevel: this.#latest };
    this.#out.log("info", "all nodes run this release: raising gofka.version", {
      from: levelOf(image, GOFKA_VERSION),
      to: this.#latest,
    });
    this.#proposer.propose([{ kind: "FeatureLevelRecord", value }]);
  }

  /** The image, where this controller leads and no broker stands in the way. */
  get #raisable(): MetadataImage | undefined {
    const { image } = this.#proposer;
    if (image === undefined || levelOf(image, GOFKA_VERSION) >= this.#latest) return undefined;
    return olderThan(image, this.#latest).length === 0 ? image : undefined;
  }
}

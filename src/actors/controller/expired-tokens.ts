// Periodically removes expired delegation tokens while this controller is active.

import type { MetadataImage } from "../../metadata/image.ts";
import { endOf } from "../../metadata/token-book.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { ControllerSelf } from "./events.ts";
import type { PlanContext } from "./plan.ts";
import type { Proposer } from "./proposer.ts";

export class ExpiredTokens {
  readonly #out: Pick<Outbox<ControllerSelf>, "startTimer">;
  readonly #proposer: Proposer;
  readonly #contextOf: (image: MetadataImage) => PlanContext;

  constructor(
    out: Pick<Outbox<ControllerSelf>, "startTimer">,
    proposer: Proposer,
    contextOf: (image: MetadataImage) => PlanContext,
  ) {
    this.#out = out;
    this.#proposer = proposer;
    this.#contextOf = contextOf;
  }

  removeExpired(): void {
    const { image } = this.#proposer;
    if (image === undefined) return;
    const { config, wallMs } = this.#contextOf(image);
    const { secretKey, expiryCheckIntervalMs } = config.tokens;
    if (secretKey === null) return;
    const expired = [...image.tokens.values()].filter((token) => endOf(token) < wallMs());
    this.#proposer.proposeInParts(
      expired.map(({ tokenId }) => ({ kind: "RemoveDelegationTokenRecord", value: { tokenId } })),
    );
    this.#out.startTimer("tokens", expiryCheckIntervalMs, "tokensDue", {});
  }
}

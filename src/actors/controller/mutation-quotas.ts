// Controller mutation quotas (KIP-599), which count each partition created or deleted. Only the
// active controller counts, so the limit is cluster-wide. Current clients are rejected once they
// exceed their quota. Older clients don't know that error, so they're throttled instead.

import type { MetadataImage } from "../../metadata/image.ts";
import type { Limit } from "../../metadata/client-quotas.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { Allowance } from "../../security/allowance.ts";
import type { Refusal } from "./plan.ts";
import { refusal } from "./plan.ts";
import type { ValueOf } from "./shape.ts";
import { fits } from "./shape.ts";

const payerShape = { user: "string", clientId: "string", isStrict: "boolean" } as const;
/** The client that a mutation is charged to. */
export type Payer = ValueOf<typeof payerShape>;

/** The quota of one request. Call `take` before each topic. */
export type Mutations = {
  readonly take: (partitions: number) => Refusal | undefined;
  /** Throttle time for the client. */
  readonly pauseMs: () => number;
};

const exceeded = refusal(ErrorCode.THROTTLING_QUOTA_EXCEEDED, null);
const ALLOWANCES_MAX = 10_000;

export class MutationQuotas {
  readonly #allowances = new Map<string, Allowance>();
  readonly #burstMs: number;
  readonly #monotonicMs: () => number;

  constructor(burstMs: number, monotonicMs: () => number) {
    this.#burstMs = burstMs;
    this.#monotonicMs = monotonicMs;
  }

  /**
   * Returns undefined if no quota applies. `payer` may come from another node, so it's validated.
   */
  open({ quotas }: MetadataImage, payer: unknown): Mutations | undefined {
    if (!quotas.has("controller_mutation_rate") || !fits(payer, payerShape)) return undefined;
    const { user, clientId, isStrict } = payer as Payer;
    const limit = quotas.limitOf("controller_mutation_rate", user, clientId);
    if (limit === undefined) return undefined;
    const allowance = this.#allowanceOf(limit);
    let pauseMs = 0;
    return {
      take: (partitions) => {
        const nowMs = this.#monotonicMs();
        const owedMs = allowance.paidUntilMs - nowMs;
        if (isStrict && owedMs > 0) {
          pauseMs = owedMs;
          return exceeded;
        }
        allowance.use(partitions * allowance.msPerUnit, nowMs, this.#burstMs);
        if (!isStrict) pauseMs = Math.max(0, allowance.paidUntilMs - nowMs);
        return undefined;
      },
      pauseMs: () => Math.ceil(pauseMs),
    };
  }

  #allowanceOf({ perSecond, sharedBy }: Limit): Allowance {
    const known = this.#allowances.get(sharedBy);
    if (known !== undefined) {
      known.setRate(perSecond);
      return known;
    }
    if (this.#allowances.size >= ALLOWANCES_MAX) this.#forget();
    const allowance = new Allowance(sharedBy, perSecond);
    this.#allowances.set(sharedBy, allowance);
    return allowance;
  }

  /** Evicts the allowances that are fully replenished or, if there are none, the oldest. */
  #forget(): void {
    const fullMs = this.#monotonicMs() - this.#burstMs;
    for (const [name, { paidUntilMs }] of this.#allowances) {
      if (paidUntilMs <= fullMs) this.#allowances.delete(name);
    }
    const [oldest] = this.#allowances.keys();
    if (this.#allowances.size >= ALLOWANCES_MAX) this.#allowances.delete(oldest!);
  }
}

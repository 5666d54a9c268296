// What the client of one connection has to keep to. It is looked up again when the client has another name than with its
// last request, or quotas have changed.
//
// Hot.

import type { QuotaBook, UserQuota } from "../../../metadata/quota-book.ts";
import type { Principal } from "../../../security/principal.ts";
import type { Allowance } from "../../../security/allowance.ts";
import type { Allowances } from "./allowances.ts";

/** Clients may call themselves by 32 KiB: such share an allowance where the quota is a default. */
const NAME_LENGTH_MAX = 300;

export type Payer = { readonly principal: Principal; readonly clientId: string | null };

export class Account {
  /** Undefined: there is no limit. */
  produce: Allowance | undefined;
  fetch: Allowance | undefined;
  /** In milliseconds. */
  work: Allowance | undefined;
  #principal: Principal | undefined;
  #clientId: string | null | undefined;
  #generation = -1;

  isOf({ principal, clientId }: Payer, generation: number): boolean {
    return (
      this.#generation === generation &&
      this.#clientId === clientId &&
      this.#principal === principal &&
      this.produce?.isForgotten !== true &&
      this.fetch?.isForgotten !== true &&
      this.work?.isForgotten !== true
    );
  }

  open(payer: Payer, generation: number, limits: QuotaBook, allowances: Allowances): void {
    const { principal, clientId } = payer;
    const find = (name: UserQuota, unitsPerSecond = 1): Allowance | undefined => {
      if (!limits.has(name)) return undefined;
      const limit = limits.limitOf(name, principal.name, clientId ?? "");
      if (limit === undefined) return undefined;
      const { perSecond, sharedBy } = limit;
      const shared = sharedBy.length > NAME_LENGTH_MAX ? "(long names)" : sharedBy;
      return allowances.of(`${name} ${shared}`, unitsPerSecond * perSecond);
    };
    this.#principal = principal;
    this.#clientId = clientId;
    this.#generation = generation;
    this.produce = find("producer_byte_rate");
    this.fetch = find("consumer_byte_rate");
    // 100 % are one worker: a second of work each second.
    this.work = find("request_percentage", 10);
  }
}

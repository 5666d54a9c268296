// Holds clients to their quotas (KIP-13, 124, 612): says for how long one has to pause after a request. Where nobody has
// a quota a request is asked one question.
//
// A produce request is served and its bytes are owed. Records that a client may not have yet are not sent at all. The
// time of a request is that which the front door spends on it, not what it waits for.
//
// Hot.

import type { BrokerSettings } from "../../../config/broker-config.ts";
import type { MetadataImage } from "../../../metadata/image.ts";
import type { UserQuota } from "../../../metadata/quota-book.ts";
import { addressQuota, QuotaBook } from "../../../metadata/quota-book.ts";
import type { Routine } from "../../../runtime/routine.ts";
import type { Allowance } from "../../../security/allowance.ts";
import { bitsOfAddress } from "../../../security/host-bits.ts";
import type { Principal } from "../../../security/principal.ts";
import type { RequestContext } from "../request-context.ts";
import type { FrontDoorOutbox } from "../services.ts";
import { Allowances } from "./allowances.ts";

const PRODUCE = 0;
/** Of the field `throttle_time_ms`. */
const THROTTLE_MAX_MS = 2 ** 31 - 1;

export class Quotas {
  /** Whether any client has a quota for what it sends, reads, or asks. */
  isInForce = false;
  /** Whether any has one for time. */
  timesRequests = false;
  readonly allowances: Allowances;
  readonly #monotonicMs: () => number;
  #limits = new QuotaBook();
  /** Of `#limits`, and one that is never the same for two states of any. */
  #seen = -1;
  #generation = 0;
  /** By the bits of addresses; of all others that of "". */
  #addressRates = new Map<string, number>();
  #nodeRate = Infinity;
  #windowMs = 0;

  constructor(out: FrontDoorOutbox, doorCount: number, monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
    this.allowances = new Allowances(out, doorCount, monotonicMs);
  }

  configure({ quotas, maxConnectionCreationRate }: BrokerSettings): void {
    this.allowances.configure(quotas.burstMs);
    this.#windowMs = quotas.windowMs;
    this.#nodeRate = maxConnectionCreationRate === NO_RATE ? Infinity : maxConnectionCreationRate;
  }

  /** After each change of the image. */
  follow({ quotas: limits }: MetadataImage): void {
    if (limits === this.#limits && limits.generation === this.#seen) return;
    this.#limits = limits;
    this.#seen = limits.generation;
    this.#generation += 1;
    this.timesRequests = limits.has("request_percentage");
    const ofBytes = limits.has("producer_byte_rate") || limits.has("consumer_byte_rate");
    this.isInForce = ofBytes || this.timesRequests;
    this.#addressRates = new Map();
    if (!limits.has(addressQuota)) return;
    for (const { entity, values } of limits.all()) {
      const rate = values.get(addressQuota);
      if (rate === undefined || entity.ip === undefined) continue;
      this.#addressRates.set(entity.ip === null ? "" : bitsOfAddress(entity.ip), rate);
    }
  }

  // ------------------------------------------------------------ requests

  #accountOf(context: RequestContext): Account {
    const { account } = context.connection;
    if (!account.isOf(context, this.#generation)) {
      account.open(context, this.#generation, this.#limits, this.allowances);
    }
    return account;
  }

  /** A request has been served. */
  charge(context: RequestContext, apiKey: number, frameBytes: number, isAnswered: boolean): void {
    // Until a client has logged in nobody knows whose it is.
    if (context.connection.login?.isInProgress === true) return;
    const { produce, work } = this.#accountOf(context);
    const nowMs = this.#monotonicMs();
    if (apiKey === PRODUCE && produce !== undefined) {
      throttle(context, this.allowances.use(produce, frameBytes, nowMs));
    }
    if (work === undefined || context.workMs === 0) return;
    const owedMs = this.allowances.use(work, context.workMs, nowMs);
    // Pauses are short, and so what is owed must not grow for ever.
    this.allowances.capDebt(work, nowMs);
    if (isAnswered) throttle(context, Math.min(owedMs, this.#windowMs));
  }

  /** Whether the client may have so many bytes of records now; else it gets none, and has to wait. */
  mayFetch(context: RequestContext, bytes: number): boolean {
    if (!this.isInForce || bytes === 0) return true;
    const { fetch } = this.#accountOf(context);
    if (fetch === undefined) return true;
    const missingMs = this.allowances.tryUse(fetch, bytes, this.#monotonicMs());
    throttle(context, missingMs);
    return missingMs === 0;
  }

  /** More than that it could never have at once. Whole bytes, as files have them. */
  fetchBytesMax(context: RequestContext): number {
    if (!this.isInForce) return Infinity;
    const { fetch } = this.#accountOf(context);
    if (fetch === undefined) return Infinity;
    return Math.max(1, Math.floor(this.allowances.shareMs / fetch.msPerUnit));
  }

  /** Runs the routine and adds up the time of its steps. */
  *timed<T>(context: RequestContext, routine: Routine<T>): Routine<T> {
    let sinceMs = this.#monotonicMs();
    let step = routine.next();
    for (;;) {
      context.workMs += this.#monotonicMs() - sinceMs;
      if (step.done === true) return step.value;
      const answer = yield step.value;
      sinceMs = this.#monotonicMs();
      step = routine.next(answer);
    }
  }

  // ------------------------------------------------------------ connections

  /** For how long a new connection is to wait for its first request: as if it had been accepted later. */
  connectionDelayMs(): number {
    if (this.#nodeRate === Infinity) return 0;
    const allowance = this.allowances.of("connections", this.#nodeRate);
    return Math.ceil(this.allowances.use(allowance, 1, this.#monotonicMs()));
  }

  /** One has ended before it was heard: those that come now need not wait for it. */
  connectionGone(): void {
    if (this.#nodeRate === Infinity) return;
    this.allowances.use(this.allowances.of("connections", this.#nodeRate), -1, this.#monotonicMs());
  }

  /** For how long a connection is held, and then closed: the address makes too many. 0: it is welcome. */
  refusalDelayMs(address: string): number {
    if (this.#addressRates.size === 0) return 0;
    const bits = bitsOfAddress(address);
    const rate = this.#addressRates.get(bits) ?? this.#addressRates.get("");
    if (rate === undefined) return 0;
    const allowance = this.allowances.of(`connections ${address}`, rate);
    const missingMs = this.allowances.tryUse(allowance, 1, this.#monotonicMs());
    return Math.ceil(Math.min(missingMs, this.#windowMs));
  }
}

const NO_RATE = 2 ** 31 - 1;

/** The client to charge for topic changes. Undefined if no controller mutation quota is set. */
export function payerOf({ image, principal, clientId }: RequestContext, isStrict: boolean) {
  if (!image.quotas.has("controller_mutation_rate")) return undefined;
  return { user: principal.name, clientId: clientId ?? "", isStrict };
}

/** Of several pauses the longest counts. */
export function throttle(context: RequestContext, forMs: number): void {
  const wholeMs = Math.min(THROTTLE_MAX_MS, Math.ceil(forMs));
  if (wholeMs > context.throttleTimeMs) context.throttleTimeMs = wholeMs;
}

// What the client of one connection has to keep to. It is looked up again when the client has another name than with its
// last request, or quotas have changed.
//
// Hot.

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

// Enforces client quotas (KIP-13, KIP-124, KIP-612) by computing throttle times. If no quotas are
// set, requests only check a flag.
//
// A produce request is served first and charged afterward. A fetch over its quota returns no
// records. Request time is the time that the front door works on a request, excluding waits.
//
// Hot.

import type { BrokerSettings } from "../../../config/broker-config.ts";
import type { MetadataImage } from "../../../metadata/image.ts";
import type { UserQuota } from "../../../metadata/client-quotas.ts";
import { addressQuota, QuotaImage } from "../../../metadata/client-quotas.ts";
import type { Routine } from "../../../runtime/routine.ts";
import type { Allowance } from "../../../security/allowance.ts";
import { bitsOfAddress } from "../../../security/host-bits.ts";
import type { Principal } from "../../../security/principal.ts";
import type { RequestContext } from "../request-context.ts";
import type { FrontDoorOutbox } from "../services.ts";
import { Allowances } from "./allowances.ts";

const PRODUCE = 0;
/** Largest value of `throttle_time_ms`. */
const THROTTLE_MAX_MS = 2 ** 31 - 1;

export class Quotas {
  /** Whether any client has a produce, fetch or request time quota. */
  isInForce = false;
  /** Whether any client has a request time quota. */
  timesRequests = false;
  readonly allowances: Allowances;
  readonly #monotonicMs: () => number;
  #limits = new QuotaImage();
  /**
   * `#seen` is the last generation of `#limits`. `#generation` also changes when `#limits` is
   * replaced.
   */
  #seen = -1;
  #generation = 0;
  /** Keyed by address bits. The default rate has the key "". */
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

  /** Call after every image change. */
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

  /** Charges a request that has been served. */
  charge(context: RequestContext, apiKey: number, frameBytes: number, isAnswered: boolean): void {
    // The principal isn't known until the login completes.
    if (context.connection.login?.isInProgress === true) return;
    const { produce, work } = this.#accountOf(context);
    const nowMs = this.#monotonicMs();
    if (apiKey === PRODUCE && produce !== undefined) {
      throttle(context, this.allowances.use(produce, frameBytes, nowMs));
    }
    if (work === undefined || context.workMs === 0) return;
    const owedMs = this.allowances.use(work, context.workMs, nowMs);
    // Throttle time is capped at one window, so the debt needs a cap too.
    this.allowances.capDebt(work, nowMs);
    if (isAnswered) throttle(context, Math.min(owedMs, this.#windowMs));
  }

  /** Whether the client may receive `bytes` of records now. If not, throttles it. */
  mayFetch(context: RequestContext, bytes: number): boolean {
    if (!this.isInForce || bytes === 0) return true;
    const { fetch } = this.#accountOf(context);
    if (fetch === undefined) return true;
    const missingMs = this.allowances.tryUse(fetch, bytes, this.#monotonicMs());
    throttle(context, missingMs);
    return missingMs === 0;
  }

  /** The most that the quota allows in one fetch, rounded down to whole bytes. */
  fetchBytesMax(context: RequestContext): number {
    if (!this.isInForce) return Infinity;
    const { fetch } = this.#accountOf(context);
    if (fetch === undefined) return Infinity;
    return Math.max(1, Math.floor(this.allowances.shareMs / fetch.msPerUnit));
  }

  /** Runs the routine and adds its running time to `context.workMs`. */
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

  /** How long to delay a new connection's first request, as if it had been accepted later. */
  connectionDelayMs(): number {
    if (this.#nodeRate === Infinity) return 0;
    const allowance = this.allowances.of("connections", this.#nodeRate);
    return Math.ceil(this.allowances.use(allowance, 1, this.#monotonicMs()));
  }

  /** Refunds a connection that closed during its delay, so later ones don't wait for it. */
  connectionGone(): void {
    if (this.#nodeRate === Infinity) return;
    this.allowances.use(this.allowances.of("connections", this.#nodeRate), -1, this.#monotonicMs());
  }

  /**
   * If the address exceeds its connection rate, returns how long to hold the connection before
   * closing it. Otherwise returns 0.
   */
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

/** If several quotas throttle a request, the longest time wins. */
export function throttle(context: RequestContext, forMs: number): void {
  const wholeMs = Math.min(THROTTLE_MAX_MS, Math.ceil(forMs));
  if (wholeMs > context.throttleTimeMs) context.throttleTimeMs = wholeMs;
}

// ------------------------------------------------------------ per connection

/**
 * Client ids can be 32 KiB long. Under a default quota, longer names than this share one allowance.
 */
const NAME_LENGTH_MAX = 300;

export type Payer = { readonly principal: Principal; readonly clientId: string | null };

/** Caches one connection's allowances until its principal, its client id or the quotas change. */
export class Account {
  /** Undefined if there's no limit. */
  produce: Allowance | undefined;
  fetch: Allowance | undefined;
  /** Request time in milliseconds. */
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

  open(payer: Payer, generation: number, limits: QuotaImage, allowances: Allowances): void {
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
    // 100% is one worker's full time, so 1% is 10 ms per second.
    this.work = find("request_percentage", 10);
  }
}

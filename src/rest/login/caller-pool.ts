// Keeps callers connected between requests. A caller closes once it's idle or its login is no longer
// valid, but only after its last request has ended.

import { clearTimeout, setTimeout, wallMs } from "../../../protocol/src/base/timers.ts";
import { Caller } from "../caller.ts";
import type { Cluster, Login } from "../cluster.ts";
import { ApiError } from "../errors.ts";
import type { Limits } from "../limits.ts";
import { unauthorized } from "./credentials.ts";

/** Ends a request whose login is no longer valid. */
export type Revoke = (reason: unknown) => void;

export type Applicant = {
  readonly cluster: Cluster;
  /** Applicants with the same key share a caller. */
  readonly key: string;
  /** A login without credentials can't become invalid before it expires. */
  readonly hasCredentials: boolean;
  readonly logIn: (isFirst: boolean) => Promise<Login>;
};

/** Keeps a login that is about to expire from being checked in a tight loop. */
const RECHECK_MS_MIN = 100;
const TIMER_MS_MAX = 0x7fff_ffff;

export class PooledCaller {
  readonly caller: Caller;
  readonly #applicant: Applicant;
  readonly #limits: Limits;
  readonly #onRetired: () => void;
  readonly #users = new Set<Revoke>();
  readonly #idle: NodeJS.Timeout;
  #expiry: NodeJS.Timeout | undefined;
  #isExpired = false;
  #checking: Promise<void> | undefined;
  /** Set once the caller takes no new requests. */
  #retired: { readonly reason: unknown } | undefined;

  constructor(caller: Caller, applicant: Applicant, limits: Limits, onRetired: () => void) {
    this.caller = caller;
    this.#applicant = applicant;
    this.#limits = limits;
    this.#onRetired = onRetired;
    this.#idle = setTimeout(() => this.isIdle && void this.retire(), limits.idleMs).unref();
  }

  get isIdle(): boolean {
    return this.#users.size === 0;
  }

  /** Keeps the caller open until `release`. Rejects if its login is no longer valid. */
  async hold(user: Revoke): Promise<void> {
    this.#users.add(user);
    if (this.#isExpired) await this.#recheck();
    if (this.#retired !== undefined) throw this.#retired.reason;
  }

  release(user: Revoke): void {
    if (!this.#users.delete(user) || !this.isIdle) return;
    if (this.#retired === undefined) this.#idle.refresh();
    else void this.caller.close();
  }

  expireWith({ expiresMs }: Login): void {
    const longestMs = this.#applicant.hasCredentials ? this.#limits.recheckMs : TIMER_MS_MAX;
    const delayMs = Math.min(longestMs, Math.max(RECHECK_MS_MIN, expiresMs - wallMs()));
    this.#isExpired = false;
    this.#expiry = setTimeout(() => {
      this.#isExpired = true;
      if (!this.isIdle) void this.#recheck();
    }, delayMs).unref();
  }

  async retire(reason: unknown = new ApiError(503, "the connection to the cluster was closed")) {
    if (this.#retired !== undefined) return;
    this.#retired = { reason };
    clearTimeout(this.#idle);
    clearTimeout(this.#expiry);
    this.#onRetired();
    if (this.isIdle) await this.caller.close();
    for (const revoke of this.#users) revoke(reason);
  }

  /** A login that can't be confirmed ends too, because the open connections might still work. */
  #recheck(): Promise<void> {
    this.#checking ??= this.#applicant
      .logIn(false)
      .then((login) => {
        if (login.principal !== this.caller.principal) throw unauthorized("the login has changed");
        if (this.#retired === undefined) this.expireWith(login);
      })
      .catch((error: unknown) => this.retire(error))
      .finally(() => (this.#checking = undefined));
    return this.#checking;
  }
}

export class CallerPool {
  readonly #limits: Limits;
  /** Least recently used first. */
  readonly #open = new Map<string, PooledCaller>();
  readonly #opening = new Map<string, Promise<PooledCaller>>();
  #isClosed = false;

  constructor(limits: Limits) {
    this.#limits = limits;
  }

  async get(applicant: Applicant): Promise<PooledCaller> {
    const { key } = applicant;
    const known = this.#open.get(key);
    if (known !== undefined) {
      this.#open.delete(key);
      this.#open.set(key, known);
      return known;
    }
    if (!this.#opening.has(key)) {
      const opening = this.#connect(applicant).finally(() => this.#opening.delete(key));
      this.#opening.set(key, opening);
    }
    return await this.#opening.get(key)!;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#open.values()].map((pooled) => pooled.retire()));
  }

  async #connect(applicant: Applicant): Promise<PooledCaller> {
    const { cluster, key } = applicant;
    const login = await applicant.logIn(true);
    const caller = await Caller.connect(cluster, login);
    if (this.#isClosed || !this.#makeRoom()) {
      await caller.close();
      throw new ApiError(503, "too many users are active; try again later");
    }
    const pooled = new PooledCaller(caller, applicant, this.#limits, () => this.#open.delete(key));
    pooled.expireWith(login);
    this.#open.set(key, pooled);
    return pooled;
  }

  #makeRoom(): boolean {
    if (this.#open.size < this.#limits.callers) return true;
    const idle = [...this.#open.values()].find(({ isIdle }) => isIdle);
    void idle?.retire();
    return idle !== undefined;
  }
}

// Finds the caller of a request. Requests with the same credentials and address share one caller.

import type { IncomingMessage } from "node:http";
import type { FastifyReply } from "fastify";
import type { Caller } from "../caller.ts";
import type { Cluster, Credentials } from "../cluster.ts";
import { ApiError, apiErrorOf } from "../errors.ts";
import type { Limits } from "../limits.ts";
import { addressOf } from "../serving/origin.ts";
import type { PooledCaller, Revoke } from "./caller-pool.ts";
import { CallerPool } from "./caller-pool.ts";
import { ClusterPoll } from "./cluster-poll.ts";
import { credentialsOf, digestOf } from "./credentials.ts";
import { GuessLimit } from "./guess-limit.ts";
import { Sessions } from "./sessions.ts";

/** A request in progress. */
type Visit = { readonly revoke: Revoke; readonly cleanups: (() => void)[] };

export class Callers {
  readonly clusters: readonly Cluster[];
  readonly sessions: Sessions;
  readonly poll: ClusterPoll;
  readonly #pool: CallerPool;
  readonly #guesses = new GuessLimit();
  readonly #visits = new WeakMap<IncomingMessage, Visit>();
  /** The id that each cluster had at its last login. */
  readonly #ids = new Map<Cluster, string>();

  constructor(clusters: readonly Cluster[], limits: Limits, basePath: string) {
    this.clusters = clusters;
    this.sessions = new Sessions(limits, basePath);
    this.poll = new ClusterPoll(clusters);
    this.#pool = new CallerPool(limits);
  }

  /** Keeps the callers that `work` uses open, and calls `revoke` if one of them loses its login. */
  async during(request: IncomingMessage, revoke: Revoke, work: () => Promise<void>): Promise<void> {
    const visit: Visit = { revoke, cleanups: [] };
    this.#visits.set(request, visit);
    try {
      await work();
    } finally {
      this.#visits.delete(request);
      for (const cleanUp of visit.cleanups) cleanUp();
    }
  }

  /** `name` is a cluster's name or id. */
  async of(request: IncomingMessage, name: string): Promise<Caller> {
    const known = this.find(name);
    if (known !== undefined) return await this.#callerOn(known, request, true);
    const unknown = (await this.poll.ask((cluster) => this.peek(request, cluster))).filter(
      (_, index) => !this.#ids.has(this.clusters[index]!),
    );
    const found = this.find(name);
    if (found !== undefined) return await this.#callerOn(found, request, true);
    const failed = unknown.find((result) => result.status === "rejected");
    throw failed?.reason ?? noSuchCluster(name);
  }

  /** Returns the request's caller on each cluster that lets it in. Rejects if none does. */
  async all(request: IncomingMessage): Promise<readonly Caller[]> {
    const results = await this.poll.ask((cluster) => this.peek(request, cluster));
    const callers = results.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []));
    if (callers.length === 0) throw (results[0] as PromiseRejectedResult).reason;
    return callers;
  }

  /** Returns the caller on one of several clusters. The request survives the end of this login. */
  peek(request: IncomingMessage, cluster: Cluster): Promise<Caller> {
    return this.#callerOn(cluster, request, false);
  }

  find(name: string): Cluster | undefined {
    return (
      this.clusters.find((cluster) => cluster.name === name) ??
      this.clusters.find((cluster) => this.#ids.get(cluster) === name)
    );
  }

  /** Has the cluster check the credentials, and then stores them in the browser's session. */
  async signIn(reply: FastifyReply, cluster: Cluster, credentials: Credentials): Promise<void> {
    const address = addressOf(reply.request.raw);
    await this.#guesses.count(`${cluster.name} ${address}`, () =>
      cluster.logIn(credentials, address),
    );
    this.sessions.signIn(reply, [cluster], credentials);
  }

  async close(): Promise<void> {
    await this.#pool.close();
    this.sessions.close();
  }

  async #callerOn(cluster: Cluster, request: IncomingMessage, isNeeded: boolean): Promise<Caller> {
    const signIn = this.sessions.find(request, cluster);
    try {
      const credentials = signIn?.credentials ?? credentialsOf(request, cluster);
      const pooled = await this.#pooled(cluster, credentials, addressOf(request), !signIn);
      this.#ids.set(cluster, pooled.caller.clusterId);
      const visit = this.#visits.get(request);
      if (visit === undefined) return pooled.caller;
      const user: Revoke = (reason) => isNeeded && visit.revoke(reason);
      const ended = signIn?.ended.signal;
      const signedOut = (): void => user(ended!.reason);
      ended?.throwIfAborted();
      ended?.addEventListener("abort", signedOut);
      visit.cleanups.push(() => {
        ended?.removeEventListener("abort", signedOut);
        pooled.release(user);
      });
      await pooled.hold(user);
      return pooled.caller;
    } catch (error) {
      if (apiErrorOf(error)?.status === 401) this.sessions.signOut(request, cluster);
      throw error;
    }
  }

  #pooled(
    cluster: Cluster,
    credentials: Credentials,
    address: string,
    isFromRequest: boolean,
  ): Promise<PooledCaller> {
    const source = `${cluster.name} ${address}`;
    const { kind } = credentials;
    const isGuess = isFromRequest && (kind === "password" || kind === "token");
    // This also applies to pooled credentials. Otherwise a right guess would stand out by passing.
    if (isGuess) this.#guesses.check(source);
    const logIn = () => cluster.logIn(credentials, address);
    // A token that is sent in a header must not outlive its expiry through a session's refreshes.
    const identity = JSON.stringify([credentials, "current" in credentials]);
    return this.#pool.get({
      cluster,
      key: kind === "none" ? source : `${source} ${digestOf(identity)}`,
      hasCredentials: kind !== "none",
      logIn: (isFirst) => (isFirst && isGuess ? this.#guesses.count(source, logIn) : logIn()),
    });
  }
}

export function noSuchCluster(name: string): ApiError {
  return new ApiError(404, `cluster "${name}" doesn't exist`);
}

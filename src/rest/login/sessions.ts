// Browser sessions. The cookie holds only a random id. The credentials stay in memory, because every
// new connection to the cluster needs them.

import { setMaxListeners } from "node:events";
import type { IncomingMessage } from "node:http";
import type { FastifyReply } from "fastify";
import { clearTimeout, setTimeout } from "../../../protocol/src/base/timers.ts";
import type { Cluster, Credentials } from "../cluster.ts";
import type { Limits } from "../limits.ts";
import { Cookie } from "./cookie.ts";
import { digestOf, randomToken, unauthorized } from "./credentials.ts";

export type SignIn = {
  readonly credentials: Credentials;
  /** Aborts on signing out, and when the session expires. */
  readonly ended: AbortController;
};

type Session = {
  /** Digest of the id in the cookie. */
  key: string;
  readonly signIns: Map<Cluster, SignIn>;
  readonly expiry: NodeJS.Timeout;
};

export class Sessions {
  readonly #limits: Limits;
  readonly #cookie: Cookie;
  /** Oldest first. */
  readonly #sessions = new Map<string, Session>();
  /** The ids that requests in progress have been given. Their cookies are out of date. */
  readonly #newIds = new WeakMap<IncomingMessage, string>();

  constructor(limits: Limits, basePath: string) {
    this.#limits = limits;
    this.#cookie = new Cookie("gofka_session", basePath);
  }

  find(request: IncomingMessage, cluster: Cluster): SignIn | undefined {
    return this.#sessionOf(request)?.signIns.get(cluster);
  }

  /** Always sets a new id, so an id that was planted in the browser gains nothing. */
  signIn(reply: FastifyReply, clusters: readonly Cluster[], credentials: Credentials): void {
    const session = this.#sessionOf(reply.request.raw) ?? this.#create();
    for (const cluster of clusters) {
      endSignIn(session, cluster);
      const ended = new AbortController();
      setMaxListeners(this.#limits.requests, ended.signal);
      session.signIns.set(cluster, { credentials, ended });
    }
    const id = randomToken();
    this.#sessions.delete(session.key);
    session.key = digestOf(id);
    this.#sessions.set(session.key, session);
    this.#newIds.set(reply.request.raw, id);
    this.#cookie.write(reply, id, this.#limits.sessionMs);
  }

  signOut(request: IncomingMessage, cluster: Cluster): void {
    const session = this.#sessionOf(request);
    if (session === undefined) return;
    endSignIn(session, cluster);
    if (session.signIns.size === 0) this.#end(session);
  }

  close(): void {
    for (const session of this.#sessions.values()) this.#end(session);
  }

  #sessionOf(request: IncomingMessage): Session | undefined {
    const id = this.#newIds.get(request) ?? this.#cookie.read(request);
    return id === undefined ? undefined : this.#sessions.get(digestOf(id));
  }

  #create(): Session {
    const [oldest] = this.#sessions.values();
    if (this.#sessions.size >= this.#limits.sessions) this.#end(oldest!);
    const expiry = setTimeout(() => this.#end(session), this.#limits.sessionMs).unref();
    const session: Session = { key: "", signIns: new Map(), expiry };
    return session;
  }

  #end(session: Session): void {
    clearTimeout(session.expiry);
    this.#sessions.delete(session.key);
    for (const cluster of session.signIns.keys()) endSignIn(session, cluster);
  }
}

function endSignIn({ signIns }: Session, cluster: Cluster): void {
  signIns.get(cluster)?.ended.abort(unauthorized("the session has ended; sign in again"));
  signIns.delete(cluster);
}

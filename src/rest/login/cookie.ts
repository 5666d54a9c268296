// A cookie that scripts can't read, and that browsers don't send with writes from other sites.

import type { IncomingMessage } from "node:http";
import type { FastifyReply } from "fastify";
import { originOf } from "../serving/origin.ts";

export class Cookie {
  readonly #prefix: string;
  readonly #path: string;

  constructor(prefix: string, basePath: string) {
    this.#prefix = prefix;
    this.#path = `${basePath}/`;
  }

  read(request: IncomingMessage): string | undefined {
    const pairs = request.headers.cookie?.split(/; */);
    if (pairs === undefined) return undefined;
    const start = `${this.#nameAt(originOf(request))}=`;
    return pairs.find((pair) => pair.startsWith(start))?.slice(start.length);
  }

  write(reply: FastifyReply, value: string, lifetimeMs: number): void {
    const origin = originOf(reply.request.raw);
    const parts = [
      `${this.#nameAt(origin)}=${value}`,
      `Path=${this.#path}`,
      `Max-Age=${Math.ceil(lifetimeMs / 1000)}`,
      "HttpOnly",
      // With Strict, a browser that returns from an identity provider wouldn't send the cookie.
      "SameSite=Lax",
      ...(origin.protocol === "https:" ? ["Secure"] : []),
    ];
    void reply.header("set-cookie", parts.join("; "));
  }

  clear(reply: FastifyReply): void {
    this.write(reply, "", 0);
  }

  /** All ports of a host share their cookies, so two consoles need different names. */
  #nameAt({ port, protocol }: URL): string {
    return `${this.#prefix}_${port || protocol.slice(0, -1)}`;
  }
}

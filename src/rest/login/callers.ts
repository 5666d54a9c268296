// Finds the caller of a request. Requests with the same credentials share one caller.

import type { IncomingMessage } from "node:http";
import { Caller } from "../caller.ts";
import type { Cluster } from "../cluster.ts";
import { ApiError } from "../errors.ts";

export class Callers {
  readonly #clusters: readonly Cluster[];
  readonly #callers = new Map<Cluster, Promise<Caller>>();

  constructor(clusters: readonly Cluster[]) {
    this.#clusters = clusters;
  }

  /** `name` is a cluster's name or id. */
  async of(request: IncomingMessage, name: string): Promise<Caller> {
    const named = this.#clusters.find((cluster) => cluster.name === name);
    if (named !== undefined) return await this.#connect(request, named);
    const found = (await this.all(request)).find(({ clusterId }) => clusterId === name);
    if (found === undefined) throw new ApiError(404, `cluster "${name}" doesn't exist`);
    return found;
  }

  /** Returns the request's caller on each cluster. */
  all(request: IncomingMessage): Promise<readonly Caller[]> {
    return Promise.all(this.#clusters.map((cluster) => this.#connect(request, cluster)));
  }

  async close(): Promise<void> {
    await Promise.allSettled([...this.#callers.values()].map(async (each) => (await each).close()));
  }

  #connect(request: IncomingMessage, cluster: Cluster): Promise<Caller> {
    let caller = this.#callers.get(cluster);
    if (caller === undefined) {
      caller = cluster
        .logIn({ kind: "none" }, request.socket.remoteAddress ?? "")
        .then((login) => Caller.connect(cluster, login));
      this.#callers.set(cluster, caller);
      caller.catch(() => this.#callers.delete(cluster));
    }
    return caller;
  }
}

// Links between nodes that can be cut in one direction, using one proxy per node and voter. As with
// TCP, data sent while a link is cut arrives once it's restored.

import type { Socket } from "node:net";
import { connect, createServer } from "node:net";
import { freePort } from "../../../bench/broker.ts";
import { NODES } from "./three-nodes.ts";

type Pair = { readonly near: Socket; readonly far: Socket };

class LinkProxy {
  private readonly pairs = new Set<Pair>();
  private isCut = { there: false, back: false };

  constructor(port: number, to: () => number) {
    const server = createServer((near) => {
      const far = connect({ host: "127.0.0.1", port: to() });
      const pair = { near, far };
      this.pairs.add(pair);
      near.on("data", (bytes) => far.write(bytes));
      far.on("data", (bytes) => near.write(bytes));
      for (const socket of [near, far]) {
        socket.on("error", () => undefined);
        socket.on("close", () => {
          this.pairs.delete(pair);
          near.destroy();
          far.destroy();
        });
      }
      this.settle(pair);
    });
    server.listen(port, "127.0.0.1").unref();
  }

  set(isCut: { readonly there: boolean; readonly back: boolean }): void {
    this.isCut = isCut;
    for (const pair of this.pairs) this.settle(pair);
  }

  private settle({ near, far }: Pair): void {
    if (this.isCut.there) near.pause();
    else near.resume();
    if (this.isCut.back) far.pause();
    else far.resume();
  }
}

export class Proxies {
  private readonly proxies = new Map<string, LinkProxy>();
  private readonly ports = new Map<string, number>();
  private readonly targets = new Map<number, number>();

  static async open(): Promise<Proxies> {
    const proxies = new Proxies();
    for (let node = 0; node < NODES; node++) {
      for (let voter = 0; voter < NODES; voter++) {
        if (node === voter) continue;
        const key = `${node} ${voter}`;
        const port = await freePort();
        proxies.ports.set(key, port);
        proxies.proxies.set(key, new LinkProxy(port, () => proxies.targets.get(voter)!));
      }
    }
    return proxies;
  }

  /** Returns the proxy port that `node` uses to reach `voter`, which listens on `port`. */
  to(node: number, voter: number, port: number): number {
    this.targets.set(voter, port);
    return this.ports.get(`${node} ${voter}`)!;
  }

  /** Blocks all traffic from the node, or all traffic to it. */
  cut(node: number, direction: "from" | "to"): void {
    for (let other = 0; other < NODES; other++) {
      if (other === node) continue;
      const isFrom = direction === "from";
      this.proxies.get(`${node} ${other}`)!.set({ there: isFrom, back: !isFrom });
      this.proxies.get(`${other} ${node}`)!.set({ there: !isFrom, back: isFrom });
    }
  }

  mend(): void {
    for (const proxy of this.proxies.values()) proxy.set({ there: false, back: false });
  }
}

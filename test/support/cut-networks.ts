// Gives each machine of a test a network namespace on a shared bridge. A disconnected machine's
// packets are dropped silently. Requires root and `ip`.

import { spawnSync } from "node:child_process";
import type { TestContext } from "node:test";

const SUBNET = "10.198.77";

function ip(...words: readonly string[]): boolean {
  return spawnSync("ip", words, { stdio: "ignore" }).status === 0;
}

export class CutNetworks {
  readonly #prefix = `gfk${process.pid % 100_000}`;
  readonly #names: readonly string[];

  /** Returns undefined if this user can't create namespaces. */
  static make(t: TestContext, count: number): CutNetworks | undefined {
    const networks = new CutNetworks(count);
    t.after(() => networks.#remove());
    return networks.#build() ? networks : undefined;
  }

  private constructor(count: number) {
    this.#names = Array.from({ length: count }, (_, at) => `${this.#prefix}n${at + 1}`);
  }

  addressOf(at: number): string {
    return `${SUBNET}.${at + 1}`;
  }

  /** Returns the `ip` arguments that run a program on that machine. */
  on(at: number): readonly string[] {
    return ["netns", "exec", this.#names[at]!];
  }

  /** Detaches the link from the bridge but leaves it up, so neither side gets an error. */
  connect(at: number, isConnected: boolean): void {
    const place = isConnected ? ["master", this.#prefix] : ["nomaster"];
    ip("link", "set", `${this.#names[at]}h`, ...place);
  }

  #build(): boolean {
    const bridge = this.#prefix;
    if (!ip("link", "add", bridge, "type", "bridge") || !ip("link", "set", bridge, "up"))
      return false;
    return this.#names.every((name, at) => {
      const [outside, inside] = [`${name}h`, `${name}i`];
      const within = (...words: string[]): boolean => ip("-n", name, ...words);
      return (
        ip("netns", "add", name) &&
        ip("link", "add", outside, "type", "veth", "peer", "name", inside, "netns", name) &&
        ip("link", "set", outside, "master", bridge, "up") &&
        within("addr", "add", `${this.addressOf(at)}/24`, "dev", inside) &&
        within("link", "set", inside, "up") &&
        within("link", "set", "lo", "up")
      );
    });
  }

  #remove(): void {
    for (const name of this.#names) {
      ip("link", "del", `${name}h`);
      ip("netns", "del", name);
    }
    ip("link", "del", this.#prefix);
  }
}

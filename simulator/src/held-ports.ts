// Ports of one simulated machine that a process keeps for itself, whether it listens there or not.

import type { Life } from "./life.ts";

export class HeldPorts {
  private readonly held = new Map<number, Life>();

  /** False when another process has it. What a process held ends with it. */
  take(port: number, life: Life): boolean {
    if (this.held.get(port)?.alive === true) return false;
    this.held.set(port, life);
    return true;
  }

  release(port: number, life: Life): void {
    if (this.held.get(port) === life) this.held.delete(port);
  }
}

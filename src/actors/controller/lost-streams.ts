// A stream to another node breaks when its process has ended or the connection was reset, and at no lost packet
// and no pause of its threads. Two living nodes have another one at once. So where none comes, the process is
// gone, and nobody waits for its session to end.

import type { Outbox } from "../../runtime/actor.ts";
import type { ControllerSelf } from "./events.ts";

/** Many times what two nodes on busy machines need for another stream. */
export const STREAM_BACK_WITHIN_MS = 400;

export class LostStreams {
  readonly #out: Pick<Outbox<ControllerSelf>, "startTimer" | "stopTimer">;
  readonly #monotonicMs: () => number;
  /** Since when there is none, for nodes to which there was one. */
  readonly #since = new Map<number, number>();

  constructor(
    out: Pick<Outbox<ControllerSelf>, "startTimer" | "stopTimer">,
    monotonicMs: () => number,
  ) {
    this.#out = out;
    this.#monotonicMs = monotonicMs;
  }

  closed(nodeId: number): void {
    this.#since.set(nodeId, this.#monotonicMs());
    this.#look(nodeId);
  }

  opened(nodeId: number): void {
    if (this.#since.delete(nodeId)) this.#out.stopTimer(`stream ${nodeId}`);
  }

  /** This controller has come to lead: those that went before are its concern as well. */
  begin(): void {
    for (const nodeId of this.#since.keys()) this.#look(nodeId);
  }

  #look(nodeId: number): void {
    const pastMs = this.#monotonicMs() - this.#since.get(nodeId)!;
    const restMs = Math.max(0, STREAM_BACK_WITHIN_MS - pastMs);
    this.#out.startTimer(`stream ${nodeId}`, restMs, "streamMissed", { nodeId });
  }
}

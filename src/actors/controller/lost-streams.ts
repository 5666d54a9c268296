// A stream to another node closes when the process exits or the connection is reset, but not on
// packet loss or a paused thread. Two live nodes reconnect immediately. If they don't, the process
// is gone, and there's no need to wait for its session to expire.

import type { Outbox } from "../../runtime/actor.ts";
import type { ControllerSelf } from "./events.ts";

/** Many times longer than two nodes on busy machines need to reconnect. */
export const STREAM_BACK_WITHIN_MS = 400;

export class LostStreams {
  readonly #out: Pick<Outbox<ControllerSelf>, "startTimer" | "stopTimer">;
  readonly #monotonicMs: () => number;
  /** When the stream closed, by node id. */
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

  /** Called when this controller becomes the leader, to catch streams that closed earlier. */
  begin(): void {
    for (const nodeId of this.#since.keys()) this.#look(nodeId);
  }

  #look(nodeId: number): void {
    const pastMs = this.#monotonicMs() - this.#since.get(nodeId)!;
    const restMs = Math.max(0, STREAM_BACK_WITHIN_MS - pastMs);
    this.#out.startTimer(`stream ${nodeId}`, restMs, "streamMissed", { nodeId });
  }
}

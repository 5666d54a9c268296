// Records the times of unclean leader elections in one topic. They happen when no in-sync or
// eligible replica is left, so the new leader may lack acknowledged records.

import { CommittedImage } from "../../../src/actors/controller/committed-image.ts";
import { replaceMethod } from "../core/replace-method.ts";

const RECOVERING = 1;

export class UncleanElections {
  readonly #topic: string;
  readonly #nowMs: () => number;
  readonly #times = new Map<number, number[]>();

  constructor(topic: string, nowMs: () => number) {
    this.#topic = topic;
    this.#nowMs = nowMs;
  }

  uncleanOf(partition: number): readonly number[] {
    return this.#times.get(partition) ?? [];
  }

  /** Starts watching. Returns a function that stops it. */
  begin(): () => void {
    const look = (image: CommittedImage, records: Advanced["records"]): void => {
      for (const { kind, value } of records) {
        if (kind !== "PartitionChangeRecord" || value.leaderRecoveryState !== RECOVERING) continue;
        if (image.image.topicById(value.topicId)?.name === this.#topic)
          this.#note(value.partitionId);
      }
    };
    return replaceMethod(
      CommittedImage.prototype,
      "advance",
      (advance: CommittedImage["advance"]) =>
        function watched(this: CommittedImage, ...args: Parameters<typeof advance>): Advanced {
          const delta = advance.apply(this, args);
          look(this, delta.records);
          return delta;
        },
    );
  }

  #note(partition: number): void {
    const times = this.#times.get(partition);
    if (times === undefined) this.#times.set(partition, [this.#nowMs()]);
    else times.push(this.#nowMs());
  }
}

type Advanced = ReturnType<CommittedImage["advance"]>;

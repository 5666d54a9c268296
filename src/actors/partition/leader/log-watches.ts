// Standing watches of replicators: what followers are to be sent. A watcher is told when the log's end, its
// start or the high watermark has moved past what it was told last, once for all that happens in one run of the
// worker (`watchesDue`), as front doors are (watches.ts).

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { ActorRef, Outbox, Protocol } from "../../../runtime/actor.ts";
import type { ReplicatorProtocol } from "../../replication/messages.ts";

export type LogMarks = {
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly logStartOffset: number;
};

type Watcher = ActorRef<ReplicatorProtocol>;
type Watch = { readonly watcher: Watcher; told: LogMarks | undefined };

export class LogWatches {
  readonly #out: Pick<Outbox<Protocol>, "tell">;
  readonly #partition: string;
  /** Of a handful of workers; most partitions have none. */
  #watches: readonly Watch[] = [];

  constructor(out: Pick<Outbox<Protocol>, "tell">, partition: string) {
    this.#out = out;
    this.#partition = partition;
  }

  get size(): number {
    return this.#watches.length;
  }

  /** Told at once, also who has a watch already. */
  add(watcher: Watcher, leaderEpoch: number, marks: LogMarks): void {
    this.remove(watcher);
    this.#watches = [...this.#watches, { watcher, told: marks }];
    this.#tell(watcher, leaderEpoch, marks);
  }

  remove({ key }: Watcher): void {
    this.#watches = this.#watches.filter(({ watcher }) => watcher.key !== key);
  }

  tellAll(leaderEpoch: number, marks: LogMarks): void {
    for (const watch of this.#watches) {
      const { told } = watch;
      if (
        told?.logEndOffset === marks.logEndOffset &&
        told.highWatermark === marks.highWatermark &&
        told.logStartOffset === marks.logStartOffset
      ) {
        continue;
      }
      watch.told = marks;
      this.#tell(watch.watcher, leaderEpoch, marks);
    }
  }

  /** The partition does not lead any more, or not in this epoch. */
  endAll(leaderEpoch: number, errorCode: ErrorCode): void {
    for (const { watcher } of this.#watches) this.refuse(watcher, leaderEpoch, errorCode);
    this.#watches = [];
  }

  refuse(watcher: Watcher, leaderEpoch: number, errorCode: ErrorCode): void {
    const nowhere = { logEndOffset: -1, highWatermark: -1, logStartOffset: -1 };
    this.#tell(watcher, leaderEpoch, nowhere, errorCode);
  }

  #tell(
    watcher: Watcher,
    leaderEpoch: number,
    marks: LogMarks,
    errorCode: ErrorCode = ErrorCode.NONE,
  ): void {
    const args = { partition: this.#partition, leaderEpoch, ...marks, errorCode };
    this.#out.tell(watcher, "logGrown", args);
  }
}

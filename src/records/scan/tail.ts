// Follows the end of a topic. Each poll scans the new offsets newest first and skips what it doesn't
// reach, so neither a busy topic nor a slow reader builds up a backlog.

import { monotonicMs } from "../../../protocol/src/base/timers.ts";
import type { Positions } from "./cursor.ts";
import { cursorOf, positionsIn } from "./cursor.ts";
import type { Selection } from "./scan.ts";
import { Scan } from "./scan.ts";
import type { TopicLog } from "./topic-log.ts";

export type TailOptions<Item> = Selection<Item> & {
  /** Maximum number of matches per poll. */
  readonly limit: number;
  /** Number of existing matches to start with. Ignored with a cursor. */
  readonly last: number;
  readonly cursor: string | undefined;
};

export type Polled<Item> = {
  /** Oldest first. */
  readonly items: readonly Item[];
  /** Number of new offsets that weren't looked at. */
  readonly skipped: number;
};

const POLL_MS_MAX = 1_000;
const DESCRIBE_EVERY_MS = 2_000;

export class Tail<Item> {
  readonly #log: TopicLog;
  readonly #options: TailOptions<Item>;
  /** Undefined before the first poll of a tail without a cursor. */
  #positions: Positions | undefined;
  #describedMs = monotonicMs();

  /** Throws a `RecordsError` for an invalid cursor. */
  constructor(log: TopicLog, options: TailOptions<Item>) {
    this.#log = log;
    this.#options = options;
    if (options.cursor !== undefined) this.#positions = positionsIn(this.#scope, options.cursor);
  }

  get cursor(): string {
    return cursorOf(this.#scope, this.#positions ?? new Map());
  }

  get #scope() {
    return { topic: this.#log.topic, topicId: this.#log.topicId, isBackward: false };
  }

  async poll(): Promise<Polled<Item>> {
    const log = this.#log;
    const before = this.#positions;
    const ends = await log.ends();
    const lacksPosition = [...ends.keys()].some((partition) => before?.has(partition) !== true);
    const starts = lacksPosition ? await log.offsets("earliest") : undefined;
    const spans = [...ends].map(([partition, high]) => {
      const low = before?.get(partition) ?? starts?.get(partition) ?? high;
      return { partition, low: Math.min(low, high), high };
    });
    const limit = before === undefined ? this.#options.last : this.#options.limit;
    const scan = new Scan(log, spans, { ...this.#options, limit, isBackward: true });
    const items: Item[] = [];
    const untilMs = monotonicMs() + POLL_MS_MAX;
    while (!scan.isDone && monotonicMs() < untilMs) items.push(...(await scan.step()));
    this.#positions = new Map([...(before ?? []), ...ends]);
    return { items: items.reverse(), skipped: before === undefined ? 0 : scan.remaining };
  }

  /** Picks up new partitions and leaders every two seconds. Call it between polls. */
  async refresh(): Promise<void> {
    if (monotonicMs() - this.#describedMs < DESCRIBE_EVERY_MS) return;
    await this.#log.describe();
    this.#describedMs = monotonicMs();
  }
}

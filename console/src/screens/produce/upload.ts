// Sends a file's records in batches, in the file's order. It can be stopped and continued.

import { signal } from "@preact/signals";
import { formatCount, formatNumber, refreshQueries, toast } from "../../kit/index.ts";
import type { Entry } from "./entries.ts";
import { entryJson } from "./entries.ts";
import type { Item } from "./file-records.ts";
import { sendEntries } from "./send.ts";

const BATCH_RECORDS = 1_000;
const BATCH_LENGTH = 2_000_000;

export type Rejected = { readonly index: number; readonly message: string };

export type UploadState = {
  readonly status: "ready" | "running" | "stopping" | "stopped" | "complete";
  /** Items that are written or rejected. */
  readonly done: number;
  readonly rejected: readonly Rejected[];
  /** Set if a whole request failed. Its records may have been written. */
  readonly failure?: { readonly message: string; readonly records: number } | undefined;
};

export class Upload {
  readonly state = signal<UploadState>({ status: "ready", done: 0, rejected: [] });
  readonly #topic: string;
  readonly #items: readonly Item[];
  readonly #entryOf: (item: Item) => Entry;
  #isAbandoned = false;

  constructor(topic: string, items: readonly Item[], entryOf: (item: Item) => Entry) {
    this.#topic = topic;
    this.#items = items;
    this.#entryOf = entryOf;
  }

  async start(): Promise<void> {
    this.#update({ status: "running", failure: undefined });
    const isComplete = (): boolean => this.state.peek().done === this.#items.length;
    while (this.state.peek().status === "running" && !isComplete()) await this.#sendBatch();
    this.#update({ status: isComplete() ? "complete" : "stopped" });
    refreshQueries();
    if (!this.#isAbandoned) return;
    const [done, total] = [this.state.peek().done, this.#items.length];
    toast(
      `The upload stopped after ${formatNumber(done)} of ${formatCount(total, "record")}.`,
      "warn",
    );
  }

  /** Lets the batch in flight finish, so that the count of written records is exact. */
  stop(): void {
    if (this.state.peek().status === "running") this.#update({ status: "stopping" });
  }

  /** Stops because the user has left the screen, and says how far the upload got. */
  abandon(): void {
    if (this.state.peek().status !== "running") return;
    this.#isAbandoned = true;
    this.stop();
  }

  async #sendBatch(): Promise<void> {
    const { done, rejected } = this.state.peek();
    const end = Math.min(this.#items.length, done + BATCH_RECORDS);
    const [entries, invalid]: [string[], Rejected[]] = [[], []];
    let index = done;
    for (let length = 0; index < end && length < BATCH_LENGTH; index++) {
      try {
        entries.push(entryJson(index, this.#entryOf(this.#items[index]!)));
        length += entries.at(-1)!.length;
      } catch (error) {
        invalid.push({ index, message: (error as Error).message });
      }
    }
    try {
      const { failures } =
        entries.length === 0 ? { failures: [] } : await sendEntries(this.#topic, entries);
      const refused = failures.map(({ id, message }) => ({ index: Number(id), message }));
      const added = [...invalid, ...refused].sort((a, b) => a.index - b.index);
      this.#update({ done: index, rejected: [...rejected, ...added] });
    } catch (error) {
      this.#update({
        status: "stopping",
        failure: { message: (error as Error).message, records: entries.length },
      });
    }
  }

  #update(changes: Partial<UploadState>): void {
    this.state.value = { ...this.state.peek(), ...changes };
  }
}

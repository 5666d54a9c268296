// Follows partitions from the beginning with read_committed. It checks each record on arrival, and
// keeps it for comparison with other readers.

import type { VisibleRecord } from "../../checkers/transactions.ts";
import { checkVisible } from "../../checkers/transactions.ts";
import type { Ledger } from "./ledger.ts";
import { CommittedReader } from "./committed-reader.ts";
import type { TransactionalClient } from "./client.ts";

const AGAIN_MS = 100;

type PartitionProgress = {
  readonly topic: string;
  readonly index: number;
  readonly from: number;
  to: number;
  readonly records: VisibleRecord[];
  /** Values from the most recent response. */
  lastStableOffset: number;
  leaderEpoch: number;
  /** Highest value in any response. */
  highWatermark: number;
};

export class TransactionWatcher {
  /** Progress and records of each partition. */
  readonly shown: readonly PartitionProgress[];
  private readonly client: TransactionalClient;
  private readonly ledger: Ledger;

  constructor(
    client: TransactionalClient,
    ledger: Ledger,
    partitions: readonly { readonly topic: string; readonly index: number }[],
    maxWaitMs: number,
  ) {
    this.client = client;
    this.ledger = ledger;
    const nothing = { from: 0, to: 0, lastStableOffset: -1, leaderEpoch: -1, highWatermark: -1 };
    this.shown = partitions.map((each) => ({ ...each, ...nothing, records: [] }));
    for (const reading of this.shown) {
      this.readNext(reading, new CommittedReader(client, maxWaitMs));
    }
  }

  /** True if every partition is read to its end and has no open transaction. */
  get isWhole(): boolean {
    return this.shown.every(({ to, lastStableOffset, highWatermark }) => {
      return highWatermark >= 0 && lastStableOffset >= highWatermark && to >= highWatermark;
    });
  }

  /** Describes the first partition that isn't fully read. */
  get delay(): string {
    const late = this.shown.find(({ to, lastStableOffset, highWatermark }) => {
      return lastStableOffset < highWatermark || to < highWatermark || highWatermark < 0;
    });
    if (late === undefined) return "none";
    const { topic, index, to, lastStableOffset, highWatermark } = late;
    return `${topic}-${index} read to ${to}, last stable offset ${lastStableOffset}, high watermark ${highWatermark}`;
  }

  private readNext(reading: PartitionProgress, reader: CommittedReader): void {
    const { topic, index, to: offset } = reading;
    reader.read({ topic, index, offset }, (chunk) => {
      const { client, ledger } = this;
      if (chunk === undefined) return client.after(AGAIN_MS, () => this.readNext(reading, reader));
      for (const record of chunk.records) {
        checkVisible(client.verdict, ledger.transactions, reading, record);
        reading.records.push(record);
      }
      const { lastStableOffset, highWatermark, nextOffset, leaderEpoch } = chunk;
      // A new leader may not know the committed offset yet.
      client.verdict.hold(
        lastStableOffset >= reading.lastStableOffset || leaderEpoch > reading.leaderEpoch,
        "the last stable offset never decreases under one leader",
        () => `${topic}-${index}: from ${reading.lastStableOffset} to ${lastStableOffset}`,
      );
      reading.lastStableOffset = lastStableOffset;
      reading.leaderEpoch = leaderEpoch;
      reading.highWatermark = Math.max(reading.highWatermark, highWatermark);
      reading.to = Math.max(nextOffset, offset);
      client.after(1, () => this.readNext(reading, reader));
    });
  }
}

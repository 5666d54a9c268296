// A reader that follows a topic with read_committed from its beginning, checks what it is shown at once, and keeps
// it, so that it can be held against what all others are shown.

import type { ShownRecord } from "../../checkers/transactions.ts";
import { checkShown } from "../../checkers/transactions.ts";
import type { Ledger } from "./ledger.ts";
import { CommittedReader } from "./committed-reader.ts";
import type { TransactionalClient } from "./client.ts";

const AGAIN_MS = 100;

type Reading = {
  readonly topic: string;
  readonly index: number;
  readonly from: number;
  to: number;
  readonly records: ShownRecord[];
  /** As last told, and by the leader of which epoch. */
  lastStableOffset: number;
  leaderEpoch: number;
  /** The highest that was told. */
  highWatermark: number;
};

export class Watching {
  /** Of each partition, as far as it has been read. */
  readonly shown: readonly Reading[];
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
      this.goOn(reading, new CommittedReader(client, maxWaitMs));
    }
  }

  /** Every partition has been read to its end, and no transaction is open in it. */
  get isWhole(): boolean {
    return this.shown.every(({ to, lastStableOffset, highWatermark }) => {
      return highWatermark >= 0 && lastStableOffset >= highWatermark && to >= highWatermark;
    });
  }

  /** The first that is not. */
  get delay(): string {
    const late = this.shown.find(({ to, lastStableOffset, highWatermark }) => {
      return lastStableOffset < highWatermark || to < highWatermark || highWatermark < 0;
    });
    if (late === undefined) return "none";
    const { topic, index, to, lastStableOffset, highWatermark } = late;
    return `${topic}-${index} read to ${to}, last stable offset ${lastStableOffset}, high watermark ${highWatermark}`;
  }

  private goOn(reading: Reading, reader: CommittedReader): void {
    const { topic, index, to: offset } = reading;
    reader.read({ topic, index, offset }, (chunk) => {
      const { client, ledger } = this;
      if (chunk === undefined) return client.after(AGAIN_MS, () => this.goOn(reading, reader));
      for (const record of chunk.records) {
        checkShown(client.verdict, ledger.transactions, reading, record);
        reading.records.push(record);
      }
      const { lastStableOffset, highWatermark, nextOffset, leaderEpoch } = chunk;
      // A new leader may not know yet how much is committed.
      client.verdict.hold(
        lastStableOffset >= reading.lastStableOffset || leaderEpoch > reading.leaderEpoch,
        "the last stable offset never goes back under one leader",
        () => `${topic}-${index}: from ${reading.lastStableOffset} to ${lastStableOffset}`,
      );
      reading.lastStableOffset = lastStableOffset;
      reading.leaderEpoch = leaderEpoch;
      reading.highWatermark = Math.max(reading.highWatermark, highWatermark);
      reading.to = Math.max(nextOffset, offset);
      client.after(1, () => this.goOn(reading, reader));
    });
  }
}

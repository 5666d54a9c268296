// A fake broker's partition log. Brokers that share one act as replicas that never lag.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import * as b from "../../../protocol/src/kafka/record-batch.ts";
import { rulesOf } from "../../../protocol/test/kafka/record-batch/rules.ts";

type Sequence = { readonly first: number; readonly last: number; readonly offset: number };

const nothing = new Uint8Array(0);

export class FakePartition {
  batches: Uint8Array[] = [];
  end = 0;
  /** Epoch stamped on appended batches. */
  leaderEpoch = 0;
  /** Accepts any first sequence number from an unknown producer, as real brokers do. */
  takesAnyBeginning = false;
  start = 0;
  /** The topic's `max.message.bytes`. */
  bytesMax = Infinity;
  /**
   * Simulates brokers before Kafka 2.5, which forget a producer once retention deletes its records.
   */
  private forgets = false;
  /** Keyed by producer id and epoch, since sequence numbers restart for each. */
  private readonly producers = new Map<string, Sequence[]>();

  append(batch: Uint8Array): {
    readonly errorCode: number;
    readonly baseOffset: number;
    readonly logStartOffset?: number;
  } {
    const check = b.checkProducedBatch(batch, rulesOf({ nowMs: 2 ** 45 }));
    if (!check.ok) return { errorCode: check.errorCode, baseOffset: -1 };
    if (batch.byteLength > this.bytesMax) {
      return { errorCode: ErrorCode.MESSAGE_TOO_LARGE, baseOffset: -1 };
    }
    if (b.producerIdOf(batch) >= 0) {
      const producer = `${b.producerIdOf(batch)} ${b.producerEpochOf(batch)}`;
      const window = this.producers.get(producer) ?? [];
      const [first, last] = [b.baseSequenceOf(batch), b.lastSequenceOf(batch)];
      const same = window.find((each) => each.first === first && each.last === last);
      if (same !== undefined) return { errorCode: ErrorCode.NONE, baseOffset: same.offset };
      const isBeginning = this.takesAnyBeginning && window.length === 0;
      if (this.forgets && window.length === 0 && first > 0) {
        const logStartOffset = this.start;
        return { errorCode: ErrorCode.UNKNOWN_PRODUCER_ID, baseOffset: -1, logStartOffset };
      }
      if (!isBeginning && first !== (window.at(-1)?.last ?? -1) + 1) {
        return { errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, baseOffset: -1 };
      }
      this.producers.set(producer, [...window.slice(-4), { first, last, offset: this.end }]);
    }
    const stored = batch.slice();
    b.stampBaseOffset(stored, 0, this.end);
    b.stampLeaderEpoch(stored, 0, this.leaderEpoch);
    const baseOffset = this.end;
    this.batches.push(stored);
    this.end = b.nextOffsetOf(stored);
    return { errorCode: ErrorCode.NONE, baseOffset };
  }

  /** Reads from the batch that contains the offset. */
  read(offset: number): { errorCode: number; records: Uint8Array } {
    if (offset > this.end) return { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE, records: nothing };
    const first = this.batches.findIndex((batch) => b.lastOffsetOf(batch) >= offset);
    if (first < 0) return { errorCode: ErrorCode.NONE, records: nothing };
    const records = new Uint8Array(Buffer.concat(this.batches.slice(first)));
    return { errorCode: ErrorCode.NONE, records };
  }

  /** Simulates retention deleting all records. */
  expire(): void {
    this.batches = [];
    this.start = this.end;
    this.forgets = true;
    this.producers.clear();
  }

  /** Simulates a new leader whose log ends at `offset`. */
  truncateTo(offset: number): void {
    this.batches = this.batches.filter((batch) => b.nextOffsetOf(batch) <= offset);
    this.end = offset;
    this.leaderEpoch += 1;
    for (const [producer, window] of this.producers) {
      const left = window.filter((each) => each.offset < offset);
      if (left.length > 0) this.producers.set(producer, left);
      else this.producers.delete(producer);
    }
  }

  /** Returns the end offset of this epoch, or of the latest earlier one that has records. */
  endOf(epoch: number): { leaderEpoch: number; endOffset: number } {
    const later = this.batches.find((batch) => b.leaderEpochOf(batch) > epoch);
    const own = this.batches.findLast((batch) => b.leaderEpochOf(batch) <= epoch);
    return {
      leaderEpoch: own === undefined ? epoch : b.leaderEpochOf(own),
      endOffset: later === undefined ? this.end : b.baseOffsetOf(later),
    };
  }

  texts(): string[] {
    const read = this.batches.flatMap((batch) => [...b.recordsOf(batch)]);
    return read.map(({ value }) => new TextDecoder().decode(value ?? undefined));
  }
}

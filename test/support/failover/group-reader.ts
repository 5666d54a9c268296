// A group's only member, which commits after every poll. Each record's value equals its offset, so
// gaps, duplicates and reordering are detected immediately.

import type { Client } from "../../../clients/node/src/promises.ts";
import type { PromisingGroupConsumer } from "../../../clients/node/src/group/promising-group-consumer.ts";

const POLL_MS = 200;
const text = new TextDecoder();

export class GroupReader {
  readonly protocol: "classic" | "consumer";
  /** Problems found so far. */
  readonly wrong: string[] = [];
  /** Failed commits. The next commit supersedes them. */
  readonly refusedCommits: string[] = [];
  read = 0;
  private readonly topic: string;
  private readonly consumer: PromisingGroupConsumer;
  private readonly next: number[];
  private readonly committed: number[];
  private readonly reading: Promise<void>;
  private isOver = false;

  constructor(
    client: Client,
    topic: string,
    partitions: number,
    protocol: GroupReader["protocol"],
  ) {
    this.protocol = protocol;
    this.topic = topic;
    this.next = Array.from({ length: partitions }, () => 0);
    this.committed = this.next.slice();
    this.consumer = client.groupConsumer({
      groupId: `${topic}-${protocol}`,
      protocol,
      offsetReset: "earliest",
      autoCommit: false,
    });
    this.consumer.subscribe([topic]);
    this.reading = this.readOn();
  }

  /** True if it has read and committed the given number of records in each partition. */
  hasAll(counts: readonly number[]): boolean {
    return counts.every((count, partition) => this.committed[partition] === count);
  }

  get places(): string {
    return `read to ${this.next.join()}, committed ${this.committed.join()}`;
  }

  /** Leaves the group and returns its committed offsets. */
  async end(): Promise<readonly number[]> {
    this.isOver = true;
    await this.reading;
    const stored = await this.stored();
    await this.consumer.close();
    return stored;
  }

  abandon(): void {
    this.isOver = true;
  }

  private async readOn(): Promise<void> {
    while (!this.isOver) {
      for (const { partition, offset, value } of await this.consumer.poll(POLL_MS)) {
        this.look(partition, offset, text.decode(value!));
      }
      if (this.next.every((offset, partition) => offset === this.committed[partition])) continue;
      try {
        await this.consumer.commit();
        // Use the stored offsets, because an expelled member owns no partitions and commits
        // nothing.
        for (const [partition, offset] of (await this.stored()).entries()) {
          this.lookStored(partition, offset);
        }
      } catch (error) {
        this.refusedCommits.push(String(error));
      }
    }
  }

  /** Returns the committed offset of each partition, or 0 if it has none. */
  private async stored(): Promise<readonly number[]> {
    const partitions = this.next.map((_, partition) => ({ topic: this.topic, partition }));
    const stored = await this.consumer.committed(partitions);
    return this.next.map((_, partition) => stored.get(`${this.topic}-${partition}`)?.offset ?? 0);
  }

  private lookStored(partition: number, offset: number): void {
    const before = this.committed[partition]!;
    if (offset < before)
      this.wrong.push(`partition ${partition}: ${offset} is stored after ${before}`);
    this.committed[partition] = offset;
  }

  private look(partition: number, offset: number, value: string): void {
    this.read++;
    const [next, committed] = [this.next[partition]!, this.committed[partition]!];
    const where = `partition ${partition}, offset ${offset}`;
    if (value !== String(offset)) this.wrong.push(`${where} has record ${value}`);
    if (offset > next) this.wrong.push(`${where} came after ${next - 1}`);
    if (offset < committed) this.wrong.push(`${where} came again, ${committed} was committed`);
    this.next[partition] = Math.max(next, offset + 1);
  }
}

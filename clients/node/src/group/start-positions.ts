// Finds the start offset of newly assigned partitions: the group's committed offset, or else the
// position that `auto.offset.reset` specifies.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { Admin } from "../admin.ts";
import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import type { LogEnd } from "../log-comparison.ts";
import type { AssignedPartition } from "./assigned-partition.ts";
import type { AssignedReader } from "./assigned-reader.ts";
import type { GroupOffsets } from "./group-offsets.ts";
import type { Identity } from "./membership.ts";
import { isForbidden, isUnsupported } from "./member-errors.ts";
import { keyOf } from "./topic-partition.ts";

/**
 * `by_duration` starts at the first record within an ISO 8601 duration before now, or at the end
 * (KIP-1106).
 */
export type OffsetReset = "earliest" | "latest" | "none" | `by_duration:${string}`;
export type OffsetResetOf = (topic: string) => OffsetReset;

const EARLIEST = -2;
const LATEST = -1;
/** ListOffsets returns this if no record matches. */
const NO_OFFSET = -1;
const BY_DURATION = "by_duration:";
/** Matches the non-negative durations that `java.time.Duration.parse` accepts. */
const DURATION = /^P(?=.)(?:(\d+)D)?(?:T(?=.)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:[.,]\d{0,9})?)S)?)?$/i;

/** Returns undefined for an invalid duration. */
export function durationMs(text: string): number | undefined {
  const match = DURATION.exec(text);
  if (match === null) return undefined;
  const [days = 0, hours = 0, minutes = 0, seconds = 0] = match
    .slice(1)
    .map((part) => (part === undefined ? 0 : Number(part.replace(",", "."))));
  return Math.floor((((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1_000);
}

/** Returns the ListOffsets timestamp for a reset. */
type ResetTo = (nowMs: number) => number;

function resetTo(offsetReset: OffsetReset): ResetTo | undefined {
  if (offsetReset === "none") return undefined;
  if (offsetReset === "earliest") return () => EARLIEST;
  if (offsetReset === "latest") return () => LATEST;
  const agoMs = durationMs(offsetReset.slice(BY_DURATION.length));
  if (!offsetReset.startsWith(BY_DURATION) || agoMs === undefined) {
    throw new RangeError(
      `the offset reset has to be earliest, latest, none or by_duration:PnDTnHnMn.nS, not ${offsetReset}`,
    );
  }
  return (nowMs) => Math.max(0, nowMs - agoMs);
}

type Owner = {
  /** If true, `latest` is the last stable offset. */
  readonly readCommitted: boolean;
  identity(): Identity | undefined;
  failed(failure: ClientError): void;
};

export class StartPositions {
  private readonly cluster: Cluster;
  private readonly offsets: GroupOffsets;
  private readonly reader: AssignedReader;
  private readonly resetOf: (topic: string) => ResetTo | undefined;
  private readonly owner: Owner;

  constructor(
    cluster: Cluster,
    offsets: GroupOffsets,
    reader: AssignedReader,
    offsetReset: OffsetReset | OffsetResetOf,
    owner: Owner,
  ) {
    this.cluster = cluster;
    this.offsets = offsets;
    this.reader = reader;
    if (typeof offsetReset === "string") {
      const always = resetTo(offsetReset);
      this.resetOf = () => always;
    } else this.resetOf = (topic) => resetTo(offsetReset(topic));
    this.owner = owner;
  }

  /** Retries until each partition has a position or is no longer assigned. */
  find(partitions: readonly AssignedPartition[], attempt = 1): void {
    const open = partitions.filter((partition) => this.isOpen(partition));
    if (open.length === 0 || this.cluster.isClosed) return;
    this.offsets.committed(open, this.owner.identity(), (outcome) => {
      if (!outcome.ok) {
        if (isForbidden(outcome) || isUnsupported(outcome)) {
          return this.owner.failed(ClientError.ofFault(outcome));
        }
        return this.cluster.backOff(attempt, () => this.find(open, attempt + 1));
      }
      for (const partition of open) {
        const committed = outcome.value.get(keyOf(partition));
        if (!this.isOpen(partition)) continue;
        if (committed === undefined) this.reset(partition);
        else {
          partition.committed = committed.offset;
          this.reader.seek(partition, committed.offset, committed.leaderEpoch);
        }
      }
    });
  }

  /** Handles log truncation. `end` is where the new leader's log diverges, if known. */
  goBack(partition: AssignedPartition, end: LogEnd | undefined): void {
    const { position, topic } = partition;
    const about = `the log of ${keyOf(partition)} was truncated after it was read up to offset ${position}`;
    if (this.resetOf(topic) === undefined) {
      const where = end === undefined ? "" : `: it diverges at offset ${end.offset}`;
      return this.owner.failed(new ClientError("refused", "LOG_TRUNCATION", about + where));
    }
    const warn = (offset: number, why = ""): void =>
      this.cluster.options.warn?.(`${about}: continuing at offset ${offset}${why}`);
    if (end === undefined)
      return this.reset(partition, (to) => warn(to, ", according to offsetReset"));
    warn(end.offset);
    this.reader.seek(partition, end.offset, end.leaderEpoch);
  }

  /** Resets a missing or out-of-range position. Calls `found` with the new offset. */
  reset(partition: AssignedPartition, found?: (offset: number) => void): void {
    const { position, topic } = partition;
    const to = this.resetOf(topic);
    if (to === undefined) {
      const about = `${keyOf(partition)} at ${position ?? "no offset"}`;
      return this.owner.failed(new ClientError("refused", "NO_OFFSET", about));
    }
    // Compute the timestamp once, so that retries don't skip records.
    this.seekTo(to(this.cluster.ports.clock.wallMs()), partition, 1, found);
  }

  private seekTo(
    timestamp: number,
    partition: AssignedPartition,
    attempt: number,
    found?: (offset: number) => void,
  ): void {
    const { topic, partition: index, position } = partition;
    const again = (): void => {
      this.cluster.backOff(attempt, () => {
        const isWanted = this.isStill(partition, position);
        if (!isWanted || this.cluster.isClosed) return;
        this.seekTo(timestamp, partition, attempt + 1, found);
      });
    };
    const onOffset: Parameters<Admin["listOffset"]>[3] = (outcome) => {
      if (!this.isStill(partition, position)) return;
      if (outcome.ok && outcome.value.errorCode === ErrorCode.NONE) {
        const { offset } = outcome.value;
        if (offset === NO_OFFSET) return this.seekTo(LATEST, partition, attempt, found);
        found?.(offset);
        return this.reader.seek(partition, offset);
      }
      this.cluster.refresh([topic], again);
    };
    new Admin(this.cluster).listOffset(topic, index, timestamp, onOffset, this.owner);
  }

  private isOpen(partition: AssignedPartition): boolean {
    return this.isStill(partition, undefined);
  }

  private isStill(partition: AssignedPartition, position: number | undefined): boolean {
    return this.reader.isHeld(partition) && partition.position === position;
  }
}

// Checks a partition's entire log after the faults have stopped. No acknowledged record is missing,
// idempotent producers have no duplicates or reordering, and no record was deleted without a
// request.

import type { PartitionHistory, Send } from "../workload/history.ts";
import type { Verdict } from "../core/verdict.ts";
import type { LoggedRecord } from "./fetched-bytes.ts";

export type WholeLog = {
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly records: readonly LoggedRecord[];
};

export function checkWholeLog(
  verdict: Verdict,
  partition: PartitionHistory,
  log: WholeLog,
  nowMs: number,
): void {
  if (partition.isCompacted) checkLastOfKeys(verdict, partition, log, nowMs);
  else checkAcked(verdict, partition, log);
  checkOrder(verdict, partition, log);
  checkDeleted(verdict, partition, log);
}

function checkAcked(verdict: Verdict, partition: PartitionHistory, log: WholeLog): void {
  const places = new Map(log.records.map(({ offset, send }) => [send.id, offset]));
  const acked = partition.sends.filter(({ outcome, acks }) => outcome === "ok" && acks !== 0);
  const missing = acked.filter(({ id, offset }) => {
    return places.get(id) !== offset && offset >= log.logStartOffset;
  });
  for (const send of missing) {
    const excuse = isInLostSuffix(partition, acked, new Set(missing), send);
    const { id, offset, producer, settledAtMs } = send;
    verdict.hold(excuse, "no acknowledged record is lost", () => {
      const now = places.has(id) ? `is at ${places.get(id)}` : "is gone";
      const end = `log ${log.logStartOffset}..${log.highWatermark}`;
      const when = `acknowledged at ${settledAtMs.toFixed(3)} for offset ${offset}`;
      return `${partition.name}: record ${id} of ${producer}, ${when}, ${now}; ${end}`;
    });
  }
}

/**
 * If acknowledgements don't wait for syncs, a power cut may lose records. They must form a complete
 * suffix, and be no older than the flush policy allows.
 */
function isInLostSuffix(
  partition: PartitionHistory,
  acked: readonly Send[],
  missing: ReadonlySet<Send>,
  send: Send,
): boolean {
  const { survivesPowerCut, survivesAfterMs } = partition.promise;
  if (survivesPowerCut) return false;
  return partition.lossesAtMs.some((lossMs) => {
    if (send.settledAtMs > lossMs || lossMs - send.settledAtMs > survivesAfterMs) return false;
    return acked.every((other) => {
      const later = other.settledAtMs <= lossMs && other.offset > send.offset;
      return !later || missing.has(other) || wasBefore(partition, other, lossMs);
    });
  });
}

/**
 * A record acknowledged before an earlier loss belongs to an older tail, whose offsets may have
 * been reused.
 */
function wasBefore(partition: PartitionHistory, send: Send, lossMs: number): boolean {
  return partition.lossesAtMs.some((other) => other < lossMs && send.settledAtMs <= other);
}

function checkOrder(verdict: Verdict, partition: PartitionHistory, log: WholeLog): void {
  const seen = new Set<number>();
  const last = new Map<number, LoggedRecord>();
  for (const record of log.records) {
    const { send, producerId, sequence, offset } = record;
    if (!send.idempotent) continue;
    verdict.hold(!seen.has(send.id), "no duplicate from an idempotent producer", () => {
      return `${partition.name}: record ${send.id} again at offset ${offset}`;
    });
    seen.add(send.id);
    const before = last.get(producerId);
    last.set(producerId, record);
    if (before === undefined) continue;
    const where = (): string =>
      `${partition.name}: producer ${producerId}, records ${before.send.id} and ${send.id} at offset ${offset}, sequences ${before.sequence} and ${sequence}`;
    verdict.hold(before.send.number < send.number, "idempotent producers keep their order", where);
    const mayHaveGaps = partition.isCompacted || partition.lossesAtMs.length > 0;
    const gapless = before.sequence + 1 === sequence || mayHaveGaps;
    verdict.hold(gapless || sequence === 0, "sequences have no gap", where);
  }
}

function checkDeleted(verdict: Verdict, partition: PartitionHistory, log: WholeLog): void {
  const { name, deletableUpTo, deletedUpTo, promise } = partition;
  const asked = log.logStartOffset <= deletableUpTo || promise.mayExpire;
  verdict.hold(asked, "no record is deleted without a request", () => {
    return `${name}: starts at ${log.logStartOffset}, deletion was requested up to ${deletableUpTo}`;
  });
  const kept = log.logStartOffset >= deletedUpTo;
  verdict.hold(kept, "deleted records stay deleted", () => {
    return `${name}: starts at ${log.logStartOffset}, deleted up to ${deletedUpTo}`;
  });
}

// A compacted partition must keep each key's last acknowledged record, or a later one. The
// exception is an expired tombstone, and then no older record with its key may remain.

const keyOf = ({ record }: Send): string => (record.key ?? []).toString();

function checkLastOfKeys(
  verdict: Verdict,
  partition: PartitionHistory,
  log: WholeLog,
  nowMs: number,
): void {
  // We can't tell which unsynced records a power cut lost.
  if (partition.lossesAtMs.length > 0) return;
  const found = new Map<string, LoggedRecord>();
  for (const record of log.records) found.set(keyOf(record.send), record);
  for (const [key, last] of lastAcked(partition)) {
    const there = found.get(key);
    if (last.offset < log.logStartOffset || (there && there.offset >= last.offset)) continue;
    const where = (): string => {
      const now = there === undefined ? "nothing" : `offset ${there.offset}`;
      const kind = last.record.value === null ? "tombstone" : "record";
      const { id, offset, settledAtMs } = last;
      return `${partition.name}: ${kind} ${id} of key ${key} at ${offset}, acknowledged at ${settledAtMs.toFixed(3)}; found ${now}`;
    };
    const gone = tombstonesFrom(partition, last);
    verdict.hold(gone.length > 0, "compaction keeps the last record of every key", where);
    const isOver = gone.some((tombstone) => mayBeGone(partition, tombstone, nowMs));
    verdict.hold(isOver, "a tombstone stays for delete.retention.ms", where);
    verdict.hold(there === undefined, "a key deleted by a tombstone stays deleted", where);
  }
}

/** Returns the acknowledged record with the highest offset for each key. */
function lastAcked({ sends }: PartitionHistory): Map<string, Send> {
  const last = new Map<string, Send>();
  for (const send of sends) {
    if (send.outcome !== "ok" || send.acks === 0) continue;
    const key = keyOf(send);
    if (send.offset > (last.get(key)?.offset ?? -1)) last.set(key, send);
  }
  return last;
}

/** Returns the key's tombstones that are, or may be, at or after its last record. */
function tombstonesFrom({ sends }: PartitionHistory, last: Send): Send[] {
  const key = keyOf(last);
  return sends.filter((send) => {
    if (send.record.value !== null || keyOf(send) !== key || send.outcome === "refused") {
      return false;
    }
    return send.offset < 0 || send.offset >= last.offset;
  });
}

/** The write time of an unacknowledged tombstone is unknown, so it may have expired. */
function mayBeGone({ promise, clockMoved }: PartitionHistory, send: Send, nowMs: number): boolean {
  if (clockMoved || send.outcome !== "ok") return true;
  return nowMs - send.settledAtMs >= (promise.tombstonesStayMs ?? Infinity);
}

// Chooses a record's partition. Keys are hashed with murmur2, as in the Java client. Records
// without a key fill one batch, then move on to the next partition (KIP-480).

const SEED = 0x9747b28c;
const M = 0x5bd1e995;
const R = 24;

/** Austin Appleby's 32-bit MurmurHash2, with Kafka's seed. */
export function murmur2(bytes: Uint8Array, length = bytes.byteLength): number {
  let hash = SEED ^ length;
  const whole = length & ~3;
  for (let at = 0; at < whole; at += 4) {
    let k =
      (bytes[at] ?? 0) |
      ((bytes[at + 1] ?? 0) << 8) |
      ((bytes[at + 2] ?? 0) << 16) |
      ((bytes[at + 3] ?? 0) << 24);
    k = Math.imul(k, M);
    k ^= k >>> R;
    k = Math.imul(k, M);
    hash = Math.imul(hash, M) ^ k;
  }
  const left = length - whole;
  if (left > 0) {
    if (left === 3) hash ^= (bytes[whole + 2] ?? 0) << 16;
    if (left >= 2) hash ^= (bytes[whole + 1] ?? 0) << 8;
    hash = Math.imul(hash ^ (bytes[whole] ?? 0), M);
  }
  hash ^= hash >>> 13;
  hash = Math.imul(hash, M);
  return hash ^ (hash >>> 15);
}

/** Matches Java's default partitioner. A string key is hashed as UTF-8. */
export function partitionOfKey(key: Uint8Array | string, partitionCount: number): number {
  const hash = typeof key === "string" ? murmur2OfText(key) : murmur2(key);
  return (hash & 0x7fff_ffff) % partitionCount;
}

const scratch = Buffer.allocUnsafeSlow(1024);

function murmur2OfText(text: string): number {
  if (text.length * 3 > scratch.length) return murmur2(Buffer.from(text));
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit >= 0x80) return murmur2(scratch, scratch.write(text));
    scratch[at] = unit;
  }
  return murmur2(scratch, text.length);
}

/** Returns the next partition that has a leader, or simply the next one if none has. */
export function nextPartition(
  last: number,
  partitionCount: number,
  hasLeader: (index: number) => boolean,
): number {
  for (let step = 1; step <= partitionCount; step++) {
    const next = (last + step) % partitionCount;
    if (hasLeader(next)) return next;
  }
  return (last + 1) % partitionCount;
}

/**
 * Sticky partitioning for records without a key: stays on one partition until its batch is sent,
 * which keeps batches full (KIP-480). `start` picks the first partition, to spread out many
 * clients.
 */
export class StickyPartitions {
  private readonly start: number;
  private readonly current = new Map<string, number>();

  constructor(start: number) {
    this.start = start;
  }

  /** `isOpen` tests whether a partition's batch is still being filled. */
  pick(
    topic: string,
    partitionCount: number,
    isOpen: (index: number) => boolean,
    hasLeader: (index: number) => boolean = () => true,
  ): number {
    const last = this.current.get(topic);
    if (last !== undefined && last < partitionCount && isOpen(last)) return last;
    const next = nextPartition(last ?? this.start - 1, partitionCount, hasLeader);
    this.current.set(topic, next);
    return next;
  }
}

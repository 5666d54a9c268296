// Checks that a partition's replicas hold identical batches from the highest log start offset up to
// the high watermark. Segment boundaries may differ.

import {
  baseOffsetOf,
  batchSizeAt,
  nextOffsetOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import { pathsOfPartition } from "../worlds/data-directories.ts";
import type { SimDisk } from "../twins/disk.ts";
import type { Verdict } from "../core/verdict.ts";

type Batches = ReadonlyMap<number, Uint8Array>;

/** `name` is the partition's name (`orders-0`), and `end` is its high watermark. */
export function checkEqualReplicas(
  verdict: Verdict,
  name: string,
  disks: ReadonlyMap<number, SimDisk>,
  end: number,
): void {
  const replicas = [...disks].map(([nodeId, disk]) => [nodeId, batchesOf(disk, name)] as const);
  const start = Math.max(...replicas.map(([, batches]) => Math.min(...batches.keys())));
  const [first, ...others] = replicas.map(
    ([nodeId, batches]) =>
      [nodeId, [...batches].filter(([at]) => at >= start && at < end)] as const,
  );
  for (const [nodeId, batches] of others) {
    const at = batches.findIndex(([offset, bytes], place) => {
      const [otherOffset, otherBytes] = first![1][place] ?? [];
      return offset !== otherOffset || !isSame(bytes, otherBytes!);
    });
    verdict.hold(
      at < 0 && batches.length === first![1].length,
      "replicas have the same bytes below the high watermark",
      () =>
        `${name}: nodes ${first![0]} and ${nodeId} from ${batches[at]?.[0] ?? "the end"} onward`,
    );
  }
}

function batchesOf(disk: SimDisk, partition: string): Batches {
  const batches = new Map<number, Uint8Array>();
  const files = pathsOfPartition(disk, partition).flatMap((path) => disk.contentsOf(path));
  for (const [name, bytes] of files) {
    if (!name.endsWith(".log")) continue;
    for (let at = 0; at < bytes.length;) {
      const size = batchSizeAt(bytes, at);
      if (size <= 0) break;
      if (nextOffsetOf(bytes, at) > baseOffsetOf(bytes, at)) {
        batches.set(baseOffsetOf(bytes, at), bytes.subarray(at, at + size));
      }
      at += size;
    }
  }
  return batches;
}

function isSame(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && one.every((byte, at) => byte === other[at]);
}

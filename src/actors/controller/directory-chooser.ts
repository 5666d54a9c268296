// A new replica goes to its broker's data directory with the fewest partitions, unless that disk is
// full or hanging. (In Kafka, the broker chooses and reports the directory: KIP-858.)

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import type { MetadataImage } from "../../metadata/image.ts";

/** Lives for one plan, and also counts the replicas that the plan has placed so far. */
export class DirectoryChooser {
  readonly #isBlocked: (brokerId: number, directoryId: string) => boolean;
  /** Partition count by directory id. */
  #counts: Map<string, number> | undefined;

  constructor(isBlocked: (brokerId: number, directoryId: string) => boolean = () => false) {
    this.#isBlocked = isBlocked;
  }

  next(image: MetadataImage, brokerId: number): string {
    const all = image.brokers().get(brokerId)?.logDirs ?? [];
    const able = all.filter((id) => !this.#isBlocked(brokerId, id));
    const [first, ...others] = able.length > 0 ? able : all;
    if (first === undefined || others.length === 0) return first ?? ZERO_UUID;
    const counts = (this.#counts ??= countPartitions(image));
    const countOf = (id: string): number => counts.get(id) ?? 0;
    const chosen = others.reduce((least, id) => (countOf(id) < countOf(least) ? id : least), first);
    counts.set(chosen, countOf(chosen) + 1);
    return chosen;
  }
}

function countPartitions(image: MetadataImage): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { partitions } of image.topics()) {
    for (const { directories } of partitions) {
      for (const id of directories) counts.set(id, (counts.get(id) ?? 0) + 1);
    }
  }
  return counts;
}

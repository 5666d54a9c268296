// The disk that the cluster counts on when it speaks of a node. A disk may be lost, or set back to an older copy,
// while a change that counts on it is on its way to being committed: the old one is meant until the node registers
// anew.

import type { MetadataImage } from "../../../src/metadata/image.ts";
import { DATA_DIRECTORIES, directoryIdOn } from "../data-directories.ts";
import type { SimDisk } from "../disk.ts";

export class RegisteredDisks {
  /** Number of disks that a node had had when its latest registration was first seen. */
  readonly #seen = new Map<number, { readonly brokerEpoch: number; readonly disks: number }>();
  readonly #disksOf: (nodeId: number) => readonly SimDisk[];

  constructor(disksOf: (nodeId: number) => readonly SimDisk[]) {
    this.#disksOf = disksOf;
  }

  look(image: MetadataImage): void {
    for (const { brokerId, brokerEpoch } of image.brokers().values()) {
      const seen = this.#seen.get(brokerId);
      if (seen !== undefined && seen.brokerEpoch >= brokerEpoch) continue;
      this.#seen.set(brokerId, { brokerEpoch, disks: this.#disksOf(brokerId).length });
    }
  }

  /** That disk, and those that came after it: a node goes on writing after one of its directories was deleted. */
  of(image: MetadataImage, nodeId: number): readonly SimDisk[] {
    const logDirs = image.brokers().get(nodeId)?.logDirs ?? [];
    const disks = this.#disksOf(nodeId);
    const at = disks.slice(0, this.#seen.get(nodeId)?.disks).findLastIndex((disk) => {
      const found = DATA_DIRECTORIES.map((directory) => directoryIdOn(disk, directory));
      return logDirs.length > 0 && logDirs.every((directoryId) => found.includes(directoryId));
    });
    return at < 0 ? [] : disks.slice(at);
  }
}

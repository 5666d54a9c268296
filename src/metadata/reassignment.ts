// A reassignment has two steps. The new replicas are added and copy the log. Once they're all in
// sync, the old ones are removed (`PartitionReassignmentReplicas`, KIP-455).

import type { PartitionRegistration } from "./image.ts";

type Replicas = readonly number[];

export type Assignment = Pick<
  PartitionRegistration,
  "replicas" | "addingReplicas" | "removingReplicas"
>;

export function isReassigned({ addingReplicas, removingReplicas }: Assignment): boolean {
  return addingReplicas.length + removingReplicas.length > 0;
}

/**
 * Starts a reassignment to `target`. Replicas that are still being added stay pending if `target`
 * includes them.
 */
export function towards(current: Assignment, target: Replicas): Assignment {
  const { replicas, addingReplicas } = current;
  const settled = replicas.filter((brokerId) => !addingReplicas.includes(brokerId));
  const removing = replicas.filter((brokerId) => !target.includes(brokerId));
  return {
    replicas: [...target, ...removing],
    addingReplicas: target.filter((brokerId) => !settled.includes(brokerId)),
    removingReplicas: removing,
  };
}

/** The assignment before any replicas were added. */
export function reverted({ replicas, addingReplicas }: Assignment): Assignment {
  return {
    replicas: replicas.filter((brokerId) => !addingReplicas.includes(brokerId)),
    addingReplicas: [],
    removingReplicas: [],
  };
}

/**
 * Completes the reassignment if `isr` allows it, and otherwise returns it unchanged. `minInSync` is
 * the topic's min.insync.replicas.
 */
export function settled(assignment: Assignment, isr: Replicas, minInSync: number): Assignment {
  const { replicas, addingReplicas, removingReplicas } = assignment;
  if (!isReassigned(assignment)) return assignment;
  const staying = replicas.filter((brokerId) => !removingReplicas.includes(brokerId));
  const isInSync = (brokerId: number): boolean => isr.includes(brokerId);
  if (!staying.some(isInSync) || !addingReplicas.every(isInSync)) return assignment;
  // If the replica count shrinks, wait until all remaining replicas are in sync.
  const becomesLess = addingReplicas.length < removingReplicas.length;
  if (becomesLess && !staying.every(isInSync)) return assignment;
  // Removed replicas delete their data, which must not leave acknowledged records on too few disks.
  const isTooFew = staying.filter(isInSync).length < Math.min(minInSync, staying.length);
  if (removingReplicas.length > 0 && isTooFew) return assignment;
  return { replicas: staying, addingReplicas: [], removingReplicas: [] };
}

// Additional replicas go to the brokers with the fewest, preferring racks that have no copy yet.
// Preferred leaders are rebalanced too, so that newer nodes get their share. Used by the controller
// and the command line.

type ReplicaPlace = { readonly brokerId: number; readonly rack: string | null };

/**
 * Grows each partition to `factor` replicas, or to the number of brokers. Never removes a replica.
 */
export function withMoreReplicas(
  partitions: readonly Replicas[],
  places: readonly ReplicaPlace[],
  factor: number,
): readonly Replicas[] {
  const load = new Load(partitions);
  const grown = partitions.map((replicas) => {
    const added: number[] = [];
    while (replicas.length + added.length < factor) {
      const next = load.emptiest(places, [...replicas, ...added]);
      if (next === undefined) break;
      load.held.add(next);
      added.push(next);
    }
    return [...replicas, ...added];
  });
  return grown.map((replicas, at) =>
    replicas.length === partitions[at]!.length ? replicas : load.ledByAnother(replicas),
  );
}

class Load {
  /** Replica counts and preferred leader counts, by broker. */
  readonly held = new Counts();
  readonly #led = new Counts();

  constructor(partitions: readonly Replicas[]) {
    for (const replicas of partitions) {
      for (const brokerId of replicas) this.held.add(brokerId);
      if (replicas.length > 0) this.#led.add(replicas[0]!);
    }
  }

  emptiest(places: readonly ReplicaPlace[], taken: Replicas): number | undefined {
    const racks = new Set(
      places.filter(({ brokerId }) => taken.includes(brokerId)).map(({ rack }) => rack),
    );
    const weight = ({ brokerId, rack }: ReplicaPlace): number =>
      this.held.of(brokerId) + (rack !== null && racks.has(rack) ? 2 ** 32 : 0);
    return places
      .filter(({ brokerId }) => !taken.includes(brokerId))
      .reduce<ReplicaPlace | undefined>(
        (best, each) => (best === undefined || weight(each) < weight(best) ? each : best),
        undefined,
      )?.brokerId;
  }

  /**
   * Moves the replica that leads the fewest partitions to the front, if that improves the balance.
   */
  ledByAnother(replicas: Replicas): Replicas {
    const [first = -1, ...others] = replicas;
    const least = others.reduce(
      (best, each) => (this.#led.of(each) < this.#led.of(best) ? each : best),
      first,
    );
    if (this.#led.of(least) + 1 >= this.#led.of(first)) return replicas;
    this.#led.add(first, -1);
    this.#led.add(least);
    return [least, ...replicas.filter((brokerId) => brokerId !== least)];
  }
}

class Counts {
  readonly #counts = new Map<number, number>();

  of(brokerId: number): number {
    return this.#counts.get(brokerId) ?? 0;
  }

  add(brokerId: number, count = 1): void {
    this.#counts.set(brokerId, this.of(brokerId) + count);
  }
}

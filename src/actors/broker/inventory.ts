// What the meter of this worker cannot ask of others: what lives here, and whether clients should come.

import { isInOfflineDirectory } from "../../metadata/replicas.ts";
import { Pace } from "../../runtime/pace.ts";
import type { Routine } from "../../runtime/routine.ts";
import { giveWay } from "../../runtime/routine.ts";
import { offlineReason } from "./homes.ts";
import { knownBrokers } from "./known-brokers.ts";
import type { BrokerHealth, Inventory } from "./messages.ts";
import { Registrations } from "./registrations.ts";
import type { BrokerState } from "./state.ts";

export function* healthOf(b: BrokerState): Routine<BrokerHealth> {
  const { image, settings, partitions, directories } = b;
  const registrations = new Registrations(b);
  const pace = new Pace(b.environment);
  const self = image?.brokers().get(settings.nodeId);
  let behind = 0;
  let offline = 0;
  for (const own of partitions.values()) {
    const registration = registrations.of(own);
    const { isr = [], addingReplicas = [] } = registration ?? {};
    // A new partition has no directory for a moment, and one that was moved by hand is in another.
    const isListed = registration && self && isInOfflineDirectory(registration, self);
    offline += Number(isListed === true && offlineReason(own) !== null);
    // One that a partition is still getting is not needed yet.
    const isMissed = !isr.includes(settings.nodeId) && !addingReplicas.includes(settings.nodeId);
    behind += Number(isMissed);
    if (pace.isDue()) yield* giveWay();
  }
  return {
    isFenced: self?.fenced !== false,
    replicas: partitions.size,
    behind,
    offline,
    failedDirectories: directories.flatMap(({ path, failure }) => (failure ? [path] : [])),
  };
}

export function inventoryOf(b: BrokerState): Inventory {
  return {
    coordinators: [...b.coordinators].map((key) => {
      const dash = key.lastIndexOf("-");
      return [key.slice(0, dash), Number(key.slice(dash + 1))];
    }),
    brokers: b.image === undefined ? [] : knownBrokers(b, b.image),
    ...b.isrChanges,
    metadataTimes: new Uint8Array(b.followed.times.slice().buffer),
    metadataSizes: new Uint8Array(b.followed.sizes.slice().buffer),
    cleaner: b.cleaner?.reading() ?? { idleMs: 0, dirtyRatioMax: 0, passMsMax: 0, keptRatio: 0 },
  };
}

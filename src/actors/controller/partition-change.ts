// Computes a partition's next ISR, ELR, leader and epoch (`PartitionChangeBuilder`; KIP-497, 704,
// 841, 966). Every partition change goes through here, so no other code needs these rules.
//
// - In sync (ISR): has every acknowledged record, and receives every new one.
// - Eligible (ELR): left the ISR when that fell below min.insync.replicas. No `acks=all` write has
//   been acknowledged since, so it lacks none of them.
// - Last known ELR: left those sets after an unclean shutdown, and may lack the end of its log. If
//   both sets are empty, the last leader is elected again. Another replica is elected only if that
//   one came back with a different disk or an older copy.

import type { PartitionRegistration } from "../../metadata/image.ts";
import { minInSyncOf } from "../../metadata/replicas.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { Replicas } from "./placement.ts";
import type { Assignment } from "../../metadata/reassignment.ts";
import { settled } from "../../metadata/reassignment.ts";

export const NO_LEADER = -1;
const LEADER_UNCHANGED = -2;
const RECOVERED = 0;
const RECOVERING = 1;

/** Facts about the partition's brokers and topic that any change has to respect. */
export type PartitionRules = {
  /** Whether the broker is unfenced, isn't shutting down, and has this partition's disk. */
  readonly mayLead: (brokerId: number) => boolean;
  /** Whether the broker's disk is full or hanging, so it can't take records for now. */
  readonly isBlocked: (brokerId: number) => boolean;
  /** The topic's min.insync.replicas. */
  readonly minInSync: number;
  /** The topic's unclean.leader.election.enable. */
  readonly isUncleanAllowed: boolean;
  /** Whether the ELR is in use. If not, the ISR always keeps its last member. */
  readonly hasElr: boolean;
  /** Whether the broker, online or not, still has the disk that held this partition. */
  readonly hasDisk: (brokerId: number) => boolean;
  /** Picks a directory for a new replica, or for one that has caught up on a different disk. */
  readonly newDirectory: (brokerId: number) => string;
};

export type PartitionUpdate = {
  readonly isr?: Replicas;
  /** A broker that shut down uncleanly and may lack the end of its log. */
  readonly unclean?: number;
  /** A broker restored from an older copy. Any other last known replica has more records. */
  readonly older?: number;
  readonly assignment?: Assignment;
  /** The replica's new data directory. */
  readonly moved?: { readonly brokerId: number; readonly directoryId: string };
  /** Elects the preferred replica if possible, even if there's a leader. */
  readonly prefersFirst?: true;
  /** Starts a new leader epoch, even if the leader stays the same. */
  readonly bumpsEpoch?: true;
  /**
   * Clears the ELR because min.insync.replicas changed: its members may lack records that fewer
   * replicas acknowledge.
   */
  readonly clearsElr?: true;
  /** The leader reports that it has recovered from an unclean election. */
  readonly isRecovered?: true;
};

type Election = {
  readonly leader: number;
  readonly isr: Replicas;
  readonly elr: Replicas;
  readonly isUnclean: boolean;
};

export type PartitionChange = Extract<MetadataRecord, { kind: "PartitionChangeRecord" }>;

/** Returns the record that applies the update, or undefined if nothing changes. */
export function changePartition(
  topicId: string,
  old: PartitionRegistration,
  update: PartitionUpdate,
  rules: PartitionRules,
): PartitionChange | undefined {
  const wanted = update.isr ?? old.isr;
  const assignment = settled(update.assignment ?? old, wanted, rules.minInSync);
  const { replicas } = assignment;
  const minInSync = minInSyncOf(assignment, rules.minInSync);
  const isr = withoutBlocked(
    wanted.filter((id) => replicas.includes(id) && id !== update.unclean),
    minInSync,
    rules,
  );
  // A replica that restarts on a new disk must not be elected for records that were on the old one.
  const keepsLog = (id: number): boolean =>
    replicas.includes(id) && (id !== update.moved?.brokerId || rules.hasDisk(id));
  const elr = unique([...(old.eligibleLeaderReplicas ?? []), ...old.isr]).filter(
    (id) => keepsLog(id) && !isr.includes(id) && id !== update.unclean,
  );
  const isForgotten = update.clearsElr === true && old.leader !== NO_LEADER;
  const isEligible = rules.hasElr && isr.length < minInSync && !isForgotten;
  const before = { isr, elr: isEligible ? elr : [] };
  const known = lastKnownMembers(old, update.unclean).filter(keepsLog);
  const isOnlyCopy = [...isr, ...before.elr, ...known].every(
    (id) => id === update.older || !rules.hasDisk(id),
  );
  const lastKnown = isOnlyCopy ? known : known.filter((id) => id !== update.older);
  const election = elect(old, { ...before, lastKnown }, replicas, update, rules);
  const { leader, isUnclean } = election;
  const isKept = !rules.hasElr && election.isr.length === 0;
  // Once the ISR is large enough, writes resume and eligible replicas fall behind.
  const isShort = election.isr.length < minInSync;
  const eligibleLeaderReplicas = isShort ? election.elr : [];
  // While there's a leader, the last known ELR lists only replicas that are in no other set.
  const isElsewhere = (id: number): boolean => id === leader || eligibleLeaderReplicas.includes(id);
  const others = leader === NO_LEADER ? lastKnown : lastKnown.filter((id) => !isElsewhere(id));
  const startsOver = isUnclean && !lastKnown.includes(leader);
  const next = {
    ...assignment,
    leader,
    isr: isKept ? old.isr : election.isr,
    eligibleLeaderReplicas,
    lastKnownElr: isShort && rules.hasElr && !startsOver ? others : [],
    leaderRecoveryState: isUnclean
      ? RECOVERING
      : update.isRecovered === true
        ? RECOVERED
        : old.leaderRecoveryState,
    directories: directoriesOf(old, replicas, isr, update, rules),
  };
  // A removed replica learns of its removal through the new leader epoch.
  const isDropped = old.replicas.some((id) => !replicas.includes(id));
  return difference(topicId, old, next, isDropped || update.bumpsEpoch === true);
}

/**
 * Removes replicas on full or hanging disks from the ISR, because `acks=all` would wait for them.
 * Does so only if the rest satisfy min.insync.replicas and one of them can lead.
 */
function withoutBlocked(
  isr: Replicas,
  minInSync: number,
  { isBlocked, mayLead }: PartitionRules,
): Replicas {
  const able = isr.filter((id) => !isBlocked(id));
  return able.length >= minInSync && able.some(mayLead) ? able : isr;
}

/** The replicas that aren't blocked, or all of them if every one is. */
export function preferUnblocked(ids: Replicas, isBlocked: (brokerId: number) => boolean): Replicas {
  const able = ids.filter((id) => !isBlocked(id));
  return able.length > 0 ? able : ids;
}

type Members = Pick<Election, "isr" | "elr"> & { readonly lastKnown: Replicas };

/**
 * Prefers an available in-sync replica, then an available eligible one, then the last leader.
 * Elects any other only if unclean elections are allowed.
 */
function elect(
  old: PartitionRegistration,
  { isr, elr, lastKnown }: Members,
  replicas: Replicas,
  { prefersFirst }: PartitionUpdate,
  { mayLead, isBlocked, hasDisk, isUncleanAllowed }: PartitionRules,
): Election {
  const present = replicas.filter((id) => isr.includes(id) && mayLead(id));
  const inSync = preferUnblocked(present, isBlocked);
  const mayStay = inSync.includes(old.leader);
  const isMoved = prefersFirst === true && inSync[0] === replicas[0];
  const clean = mayStay && !isMoved ? old.leader : inSync[0];
  if (clean !== undefined) return { leader: clean, isr, elr, isUnclean: false };

  const eligibleAndPresent = replicas.filter((id) => elr.includes(id) && mayLead(id));
  const [eligible] = preferUnblocked(eligibleAndPresent, isBlocked);
  if (eligible !== undefined) {
    const others = [...isr, ...elr].filter((id) => id !== eligible);
    return { leader: eligible, isr: [eligible], elr: others, isUnclean: false };
  }
  const isLost = isr.length + elr.length === 0;
  // Wait for the last leader as long as it may come back with its data.
  const awaited = isLost ? lastKnown.find((id) => hasDisk(id)) : undefined;
  const unclean =
    awaited !== undefined && mayLead(awaited)
      ? awaited
      : isUncleanAllowed
        ? replicas.find((id) => mayLead(id))
        : undefined;
  if (unclean !== undefined) return { leader: unclean, isr: [unclean], elr: [], isUnclean: true };
  return { leader: NO_LEADER, isr, elr, isUnclean: false };
}

/**
 * The last known ELR, with the last leader first. If the partition lost its leader before this
 * field was written, its last member is still in the ISR.
 */
function lastKnownMembers(
  { leader, isr, eligibleLeaderReplicas, lastKnownElr }: PartitionRegistration,
  unclean: number | undefined,
): Replicas {
  const members = [...isr, ...(eligibleLeaderReplicas ?? [])];
  const led = leader === NO_LEADER ? [] : [leader];
  const known = [...led, ...(lastKnownElr ?? [])];
  const first = known.length === 0 ? isr.slice(0, 1) : known;
  return unique([...first, ...members.filter((id) => id === unclean)]);
}

function directoriesOf(
  { replicas: old, directories, isr: before }: PartitionRegistration,
  replicas: Replicas,
  isr: Replicas,
  { moved }: PartitionUpdate,
  { hasDisk, newDirectory }: PartitionRules,
): readonly string[] {
  return replicas.map((id) => {
    if (id === moved?.brokerId) return moved.directoryId;
    const directory = directories[old.indexOf(id)];
    const isElsewhere = isr.includes(id) && !before.includes(id) && !hasDisk(id);
    return directory === undefined || isElsewhere ? newDirectory(id) : directory;
  });
}

type Next = Omit<PartitionRegistration, "partitionId" | "leaderEpoch" | "partitionEpoch">;

function difference(
  topicId: string,
  old: PartitionRegistration,
  next: Next,
  bumpsEpoch: boolean,
): PartitionChange | undefined {
  const changed = <T>(before: readonly T[] | null, after: readonly T[] | null) =>
    isSame(before ?? [], after ?? []) ? null : after;
  const isMoved = next.leader !== old.leader || bumpsEpoch;
  const isRecovery = next.leaderRecoveryState !== old.leaderRecoveryState;
  const change = {
    isr: changed(old.isr, next.isr),
    replicas: changed(old.replicas, next.replicas),
    removingReplicas: changed(old.removingReplicas, next.removingReplicas),
    addingReplicas: changed(old.addingReplicas, next.addingReplicas),
    directories: changed(old.directories, next.directories),
    eligibleLeaderReplicas: changed(old.eligibleLeaderReplicas, next.eligibleLeaderReplicas),
    lastKnownElr: changed(old.lastKnownElr, next.lastKnownElr),
  };
  if (!isMoved && !isRecovery && Object.values(change).every((list) => list === null)) {
    return undefined;
  }
  const value = {
    partitionId: old.partitionId,
    topicId,
    ...change,
    leader: isMoved ? next.leader : LEADER_UNCHANGED,
    leaderRecoveryState: isRecovery ? next.leaderRecoveryState : -1,
  };
  return { kind: "PartitionChangeRecord", value };
}

function isSame<T>(one: readonly T[], other: readonly T[]): boolean {
  return one.length === other.length && one.every((value, at) => value === other[at]);
}

function unique(ids: Replicas): Replicas {
  return [...new Set(ids)];
}

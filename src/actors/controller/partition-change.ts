// What becomes of one partition when something about its replicas changes: who is in sync, who may lead
// beside them, who does lead, and in which epoch (`PartitionChangeBuilder`; KIP-497, 704, 841, 966). Every
// change of a partition is made here, so that no other place has to know these rules.
//
// In sync (ISR): has every record that was acknowledged, and gets every new one.
// Eligible (ELR): has left the ISR when that was already below min.insync.replicas. Nothing has been
//   acknowledged to `acks=all` since then, so it lacks nothing that was.
// Last known (ELR): has left these sets because it stopped uncleanly, and may lack the end of its log. When both
//   are empty, the last one that led leads again; another one does only if that has come with another disk or an older
//   copy.

import type { PartitionRegistration } from "../../metadata/image.ts";
import { minInSyncOf } from "../../metadata/min-in-sync.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { Replicas } from "./placement.ts";
import type { Assignment } from "../../metadata/reassignment.ts";
import { settled } from "../../metadata/reassignment.ts";

export const NO_LEADER = -1;
const LEADER_UNCHANGED = -2;
const RECOVERED = 0;
const RECOVERING = 1;

/** What holds for the partition, whatever is to change. */
export type PartitionRules = {
  /** Is there, takes clients, and has the disk with this partition. */
  readonly mayLead: (brokerId: number) => boolean;
  /** Its disk is full or hangs, so it can't take records for now. */
  readonly isBlocked: (brokerId: number) => boolean;
  /** min.insync.replicas of its topic. */
  readonly minInSync: number;
  /** unclean.leader.election.enable of its topic. */
  readonly isUncleanAllowed: boolean;
  /** Without it the ISR keeps its last member, whatever has become of that. */
  readonly hasElr: boolean;
  /** It has not come with another disk since it had this partition; it may be away. */
  readonly hasDisk: (brokerId: number) => boolean;
  /** For a replica that is added, and for one that has caught up with another disk. */
  readonly newDirectory: (brokerId: number) => string;
};

export type Wish = {
  readonly isr?: Replicas;
  /** Has stopped uncleanly, and may lack the end of its log. */
  readonly unclean?: number;
  /** Was restored from an older copy: any other replica that was last known has more. */
  readonly older?: number;
  readonly assignment?: Assignment;
  /** The replica is in this data directory from now on. */
  readonly moved?: { readonly brokerId: number; readonly directoryId: string };
  /** The first replica is to lead if it can, whoever does. */
  readonly prefersFirst?: true;
  /** The leader begins anew, even if it stays the same. */
  readonly beginsEpoch?: true;
  /** Another min.insync.replicas holds from now on: who was eligible may lack what fewer acknowledge. */
  readonly forgetsEligible?: true;
  /** The leader says that it has recovered from an unclean election. */
  readonly isRecovered?: true;
};

type Standing = {
  readonly leader: number;
  readonly isr: Replicas;
  readonly elr: Replicas;
  readonly isUnclean: boolean;
};

export type PartitionChange = Extract<MetadataRecord, { kind: "PartitionChangeRecord" }>;

/** The record that fulfils the wish; undefined when nothing changes. */
export function changePartition(
  topicId: string,
  old: PartitionRegistration,
  wish: Wish,
  rules: PartitionRules,
): PartitionChange | undefined {
  const wanted = wish.isr ?? old.isr;
  const assignment = settled(wish.assignment ?? old, wanted, rules.minInSync);
  const { replicas } = assignment;
  const minInSync = minInSyncOf(assignment, rules.minInSync);
  const isr = withoutBlocked(
    wanted.filter((id) => replicas.includes(id) && id !== wish.unclean),
    minInSync,
    rules,
  );
  // A replica that begins again on a new disk must not be elected for the records that the old one had.
  const keepsLog = (id: number): boolean =>
    replicas.includes(id) && (id !== wish.moved?.brokerId || rules.hasDisk(id));
  const elr = unique([...(old.eligibleLeaderReplicas ?? []), ...old.isr]).filter(
    (id) => keepsLog(id) && !isr.includes(id) && id !== wish.unclean,
  );
  const isForgotten = wish.forgetsEligible === true && old.leader !== NO_LEADER;
  const isEligible = rules.hasElr && isr.length < minInSync && !isForgotten;
  const before = { isr, elr: isEligible ? elr : [] };
  const known = lastKnownMembers(old, wish.unclean).filter(keepsLog);
  const isLastHope = [...isr, ...before.elr, ...known].every(
    (id) => id === wish.older || !rules.hasDisk(id),
  );
  const lastKnown = isLastHope ? known : known.filter((id) => id !== wish.older);
  const standing = elect(old, { ...before, lastKnown }, replicas, wish, rules);
  const { leader, isUnclean } = standing;
  const isKept = !rules.hasElr && standing.isr.length === 0;
  // Once there are enough in sync, whoever is not falls behind.
  const isShort = standing.isr.length < minInSync;
  const eligibleLeaderReplicas = isShort ? standing.elr : [];
  // Beside a leader only those are noted down here who are in no other set.
  const isElsewhere = (id: number): boolean => id === leader || eligibleLeaderReplicas.includes(id);
  const others = leader === NO_LEADER ? lastKnown : lastKnown.filter((id) => !isElsewhere(id));
  const isNewBeginning = isUnclean && !lastKnown.includes(leader);
  const next = {
    ...assignment,
    leader,
    isr: isKept ? old.isr : standing.isr,
    eligibleLeaderReplicas,
    lastKnownElr: isShort && rules.hasElr && !isNewBeginning ? others : [],
    leaderRecoveryState: isUnclean
      ? RECOVERING
      : wish.isRecovered === true
        ? RECOVERED
        : old.leaderRecoveryState,
    directories: directoriesOf(old, replicas, isr, wish, rules),
  };
  // Who is no replica any more has to hear of it, and does by the epoch.
  const isDropped = old.replicas.some((id) => !replicas.includes(id));
  return difference(topicId, old, next, isDropped || wish.beginsEpoch === true);
}

/**
 * `acks=all` would wait for a replica whose disk is full or hangs. It leaves the in-sync set if the others are enough
 * for min.insync.replicas, and one of them can lead.
 */
function withoutBlocked(
  isr: Replicas,
  minInSync: number,
  { isBlocked, mayLead }: PartitionRules,
): Replicas {
  const able = isr.filter((id) => !isBlocked(id));
  return able.length >= minInSync && able.some(mayLead) ? able : isr;
}

/** Replicas whose disks take records; all of them if none does. */
export function ableAmong(ids: Replicas, isBlocked: (brokerId: number) => boolean): Replicas {
  const able = ids.filter((id) => !isBlocked(id));
  return able.length > 0 ? able : ids;
}

type Members = Pick<Standing, "isr" | "elr"> & { readonly lastKnown: Replicas };

/** In sync and there; eligible and there; the last one that led; and only where that is allowed, anyone. */
function elect(
  old: PartitionRegistration,
  { isr, elr, lastKnown }: Members,
  replicas: Replicas,
  { prefersFirst }: Wish,
  { mayLead, isBlocked, hasDisk, isUncleanAllowed }: PartitionRules,
): Standing {
  const present = replicas.filter((id) => isr.includes(id) && mayLead(id));
  const inSync = ableAmong(present, isBlocked);
  const mayStay = inSync.includes(old.leader);
  const isMoved = prefersFirst === true && inSync[0] === replicas[0];
  const clean = mayStay && !isMoved ? old.leader : inSync[0];
  if (clean !== undefined) return { leader: clean, isr, elr, isUnclean: false };

  const eligibleAndPresent = replicas.filter((id) => elr.includes(id) && mayLead(id));
  const [eligible] = ableAmong(eligibleAndPresent, isBlocked);
  if (eligible !== undefined) {
    const others = [...isr, ...elr].filter((id) => id !== eligible);
    return { leader: eligible, isr: [eligible], elr: others, isUnclean: false };
  }
  const isLost = isr.length + elr.length === 0;
  // It is waited for as long as it may come with what it had.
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
 * Whoever led last comes first. A partition that lost its leader before this was noted down has its last member
 * in the ISR.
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
  { moved }: Wish,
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
  beginsEpoch: boolean,
): PartitionChange | undefined {
  const changed = <T>(before: readonly T[] | null, after: readonly T[] | null) =>
    isSame(before ?? [], after ?? []) ? null : after;
  const isMoved = next.leader !== old.leader || beginsEpoch;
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

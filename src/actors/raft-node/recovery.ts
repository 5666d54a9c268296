// Recovers from the loss of a majority by making a stopped voter the only one with a vote. The
// other voters' entries are vacated, so each regains its vote once it has caught up (ADR 0027).
//
// The whole change is a single snapshot, so a crash leaves either the old state or the new one. The
// snapshot's offset and term are far beyond the log's, so a node that reappears with its old log
// replaces it completely.

import { failure, need } from "../../../protocol/src/base/outcome.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { encodeMetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { MetadataImage, PartitionRegistration } from "../../metadata/image.ts";
import { Replay } from "../../metadata/replay.ts";
import { encodeSnapshot } from "../../metadata/snapshot-file.ts";
import type { Routine } from "../../runtime/routine.ts";
import { disk } from "../../runtime/routine.ts";
import type { MetaProperties } from "../../storage/data-directory/meta-properties.ts";
import {
  decodeMetaProperties,
  META_PROPERTIES_BYTES_MAX,
  META_PROPERTIES_FILE,
} from "../../storage/data-directory/meta-properties.ts";
import { readSmallFile } from "../../storage/disk-steps.ts";
import { addEntries } from "./applier.ts";
import type { VoterSet } from "./core/voters.ts";
import { isVacant, isVoter, LOST_DIRECTORY, majorityOf, voterOf } from "./core/voters.ts";
import type { CommittedEntry } from "./messages.ts";
import type { OpenedStore } from "./metadata-store.ts";
import { METADATA_TOPIC, openStore, walkLog } from "./metadata-store.ts";
import { Snapshots } from "./snapshots.ts";

const TERMS_SKIPPED = 10_000;
const OFFSETS_SKIPPED = 100_000_000;
/** Nothing is appended, so any size works. */
const SEGMENT_BYTES = 1024 * 1024 * 1024;

type Survivor = {
  /** The first directory of `log.dirs`, whose id identifies the voter. */
  readonly dataDirectory: string;
  readonly metadataLogDirectory: string;
  /** Ids of the nodes whose data is gone. */
  readonly lost: readonly number[];
};

export type RecoveryPlan = {
  readonly nodeId: number;
  /** The log's last term and end offset. The survivor with the highest ones has lost the least. */
  readonly term: number;
  readonly logEnd: number;
  readonly voters: VoterSet;
  /** Names such as `orders-0`. */
  readonly partitions: Readonly<Record<Prospect, readonly string[]>>;
  readonly carryOut: (nowMs: number) => Routine<void>;
};

/**
 * Repairs the log as startup would, but changes nothing else. Raises `refused` if a recovery isn't
 * appropriate.
 */
export function* planRecovery(survivor: Survivor, nowMs: number): Routine<RecoveryPlan> {
  const { lost } = survivor;
  const own = yield* identityOf(survivor);
  const { nodeId, directoryId } = own;
  const directory = `${survivor.metadataLogDirectory}/${METADATA_TOPIC}-0`;
  const settings = { directory, nodeId, voters: [], segmentBytes: SEGMENT_BYTES };
  const store = yield* openStore(settings, nowMs);
  const { log } = store;
  const voters = store.voterSets.at(-1)?.voters ?? store.snapshot?.voters ?? [];
  const image = yield* imageOf(store);
  const problem = problemOf(survivor, own, voters, image);
  if (problem !== undefined) need(failure("refused", problem));
  const id = {
    endOffset: log.logEndOffset + OFFSETS_SKIPPED,
    epoch: store.vote.term + TERMS_SKIPPED,
  };
  const next = voters.map((voter) => ({
    ...voter,
    directoryId: voter.nodeId === nodeId ? directoryId : LOST_DIRECTORY,
  }));
  return {
    ...{ nodeId, voters, term: store.lastEpoch, logEnd: log.logEndOffset },
    partitions: prospectsOf(image, lost),
    *carryOut(atMs) {
      const records = recoveredRecords(image, lost).map((record) => encodeMetadataRecord(record));
      const snapshots = new Snapshots(directory, log, store.snapshots);
      yield* snapshots.install(id, encodeSnapshot(id, records, atMs, next), atMs);
      yield* log.close();
    },
  };
}

function* identityOf({ dataDirectory, metadataLogDirectory }: Survivor): Routine<MetaProperties> {
  const path = `${dataDirectory}/${META_PROPERTIES_FILE}`;
  const bytes = yield* readSmallFile(path, META_PROPERTIES_BYTES_MAX);
  if (bytes === null) return need(failure("refused", `there is no ${path}`));
  const entries = yield* disk("list", { path: metadataLogDirectory });
  if (!entries.some(({ name }) => name === `${METADATA_TOPIC}-0`)) {
    const hint = "name the first directory of log.dirs, and metadata.log.dir if it is set";
    need(failure("refused", `${metadataLogDirectory} has no metadata log: ${hint}`));
  }
  return need(decodeMetaProperties(bytes));
}

/**
 * Includes entries that this node doesn't know to be committed, because the lost voters may have
 * acknowledged them.
 */
function* imageOf({ log, snapshot }: OpenedStore): Routine<MetadataImage> {
  const from = snapshot?.id.endOffset ?? 0;
  const entries: CommittedEntry[] = [];
  yield* walkLog(log, from, (bytes, position) => addEntries(entries, bytes, position, from));
  const replay = new Replay();
  for (const record of [...(snapshot?.records ?? []), ...entries.map((entry) => entry.record)]) {
    const problem = replay.next(record);
    if (problem !== undefined) need(failure("corrupt", `the metadata log has ${problem}`));
  }
  return replay.image;
}

function problemOf(
  { dataDirectory, lost }: Survivor,
  { nodeId, directoryId }: MetaProperties,
  voters: VoterSet,
  image: MetadataImage,
): string | undefined {
  if (voters.length === 0) {
    return `the metadata log of node ${nodeId} names no voters: the node is new or alone, or not all voters have ever been up. Start the other nodes`;
  }
  if (voterOf(voters, nodeId) === undefined) return `node ${nodeId} is not a voter`;
  if (lost.includes(nodeId)) return `${dataDirectory} belongs to node ${nodeId}, which isn't lost`;
  if ((image.brokers().get(nodeId)?.logDirs.indexOf(directoryId) ?? 0) > 0) {
    return `${dataDirectory} is not the first directory of log.dirs`;
  }
  const unknown = lost.find((id) => voterOf(voters, id) === undefined && !image.brokers().has(id));
  if (unknown !== undefined) return `the cluster has no node ${unknown}`;
  const remaining = voters
    .filter((voter) => !isVacant(voter) && !lost.includes(voter.nodeId))
    .filter((voter) => voter.nodeId !== nodeId || isVoter(voters, nodeId, directoryId))
    .map((voter) => voter.nodeId);
  if (remaining.length < majorityOf(voters)) return undefined;
  return `the remaining voters (${remaining.join(", ")}) are a majority: start them, no recovery is needed`;
}

function prospectsOf(image: MetadataImage, lost: readonly number[]): RecoveryPlan["partitions"] {
  const names: Record<Prospect, string[]> = { whole: [], behind: [], gone: [] };
  for (const { name, partitions } of image.topics()) {
    for (const partition of partitions) {
      names[prospectOf(partition, lost)].push(`${name}-${partition.partitionId}`);
    }
  }
  return names;
}

// ------------------------------------------------------------------ the recovered metadata

// The lost voters may have committed changes that the survivor never received, so skip ahead.
// Clients ignore metadata with lower epochs than they've seen, and two producers with the same id
// would have their records dropped as duplicates.
const EPOCHS_SKIPPED = 1_000;
const PRODUCER_IDS_SKIPPED = 1_000_000;

/** `whole`: a remaining replica has every acknowledged record. `behind`: none was in sync. `gone`: none remains. */
type Prospect = "whole" | "behind" | "gone";

function prospectOf(partition: PartitionRegistration, lost: readonly number[]): Prospect {
  if (partition.replicas.every((id) => lost.includes(id))) return "gone";
  return wholeReplicas(partition, lost).length > 0 ? "whole" : "behind";
}

function wholeReplicas(
  { isr, eligibleLeaderReplicas }: PartitionRegistration,
  lost: readonly number[],
): readonly number[] {
  return [...isr, ...(eligibleLeaderReplicas ?? [])].filter((id) => !lost.includes(id));
}

function recoveredRecords(
  image: MetadataImage,
  lost: readonly number[],
): readonly MetadataRecord[] {
  const records = image.snapshot().records.flatMap((record): MetadataRecord[] => {
    const { kind, value } = record;
    if (kind === "ProducerIdsRecord") return [];
    if (kind === "RegisterBrokerRecord" && lost.includes(value.brokerId)) {
      return [{ kind, value: { ...value, fenced: true } }];
    }
    if (kind !== "PartitionRecord") return [record];
    return [{ kind, value: { ...value, ...withoutLost(value, lost), ...laterEpochs(value) } }];
  });
  const nextProducerId = image.nextProducerId + PRODUCER_IDS_SKIPPED;
  const value = { brokerId: -1, brokerEpoch: -1, nextProducerId };
  return [...records, { kind: "ProducerIdsRecord", value }];
}

function laterEpochs({ leaderEpoch, partitionEpoch }: PartitionRegistration) {
  return {
    leaderEpoch: leaderEpoch + EPOCHS_SKIPPED,
    partitionEpoch: partitionEpoch + EPOCHS_SKIPPED,
  };
}

/**
 * Removes the lost nodes from a partition's state. Otherwise, the restarting survivor would leave
 * the ISR to them, and the partition would wait for them forever. The controller then elects an
 * eligible replica, or else the first last known one.
 */
function withoutLost(
  partition: PartitionRegistration,
  lost: readonly number[],
): Partial<PartitionRegistration> {
  const remaining = partition.replicas.filter((id) => !lost.includes(id));
  if (remaining.length === partition.replicas.length) return {};
  if (remaining.length === 0) return { leader: -1 };
  const whole = wholeReplicas(partition, lost);
  const lastKnownElr = whole.length > 0 ? whole : remaining;
  return { leader: -1, isr: [], eligibleLeaderReplicas: whole, lastKnownElr };
}

// Control records of the metadata log: leader changes, voter sets, and snapshot headers and
// footers. Each is its own batch, in Kafka's format (KIP-595, KIP-630, KIP-853).

import { writeUuid, ZERO_UUID } from "../../protocol/src/base/uuid.ts";
import { buildBatch, isControl, readInt16 } from "../../protocol/src/kafka/record-batch.ts";
import { recordsOf } from "../../protocol/src/kafka/record-batch.ts";
import { LeaderChangeMessage } from "../../protocol/src/kafka/records/control/leader-change-message.ts";
import { SnapshotFooterRecord } from "../../protocol/src/kafka/records/control/snapshot-footer-record.ts";
import { SnapshotHeaderRecord } from "../../protocol/src/kafka/records/control/snapshot-header-record.ts";
import { VotersRecord } from "../../protocol/src/kafka/records/control/voters-record.ts";
import { Reader, Writer } from "../../protocol/src/kafka/wire.ts";

/** `ControlRecordType`. */
export const ControlType = {
  LEADER_CHANGE: 2,
  SNAPSHOT_HEADER: 3,
  SNAPSHOT_FOOTER: 4,
  VOTERS: 6,
} as const;
export type ControlType = (typeof ControlType)[keyof typeof ControlType];

export type BatchPlace = {
  readonly baseOffset: number;
  readonly epoch: number;
  readonly timestampMs: number;
};

/**
 * A voter is identified by its node id and its disk. A node that lost its disk has also lost its
 * votes, so it's a different voter (KIP-853). While `directoryId` is null, only the node id is
 * compared.
 */
export type Voter = {
  readonly nodeId: number;
  readonly directoryId: string | null;
  readonly endpoints: readonly VoterEndpoint[];
};

export type VoterEndpoint = { readonly name: string; readonly host: string; readonly port: number };

export type VoterSet = readonly Voter[];

const ENDPOINTS_MAX = 16;

/** Whether the voter can be encoded. Another node may request one that can't. */
export function isWritableVoter({ nodeId, directoryId, endpoints }: Voter): boolean {
  const isId = directoryId === null || writeUuid(new Uint8Array(16), 0, directoryId);
  const isSane = nodeId >= 0 && nodeId <= 0x7fff_ffff && endpoints.length <= ENDPOINTS_MAX;
  return isId && isSane && endpoints.every((endpoint) => isWritableEndpoint(endpoint));
}

export function isWritableEndpoint({ name, host, port }: VoterEndpoint): boolean {
  return port >= 0 && port <= 0xffff && name.length <= 255 && host.length <= 255;
}

export function votersBatch(place: BatchPlace, voters: VoterSet): Uint8Array {
  const kRaftVersionFeature = { minSupportedVersion: 0, maxSupportedVersion: 1 };
  return controlBatch(place, ControlType.VOTERS, (writer) =>
    VotersRecord.at(0).encode(writer, {
      version: 0,
      voters: voters.map(({ nodeId, directoryId, endpoints }) => ({
        voterId: nodeId,
        voterDirectoryId: directoryId ?? ZERO_UUID,
        endpoints: [...endpoints],
        kRaftVersionFeature,
      })),
    }),
  );
}

/** The voters in the batch at `at`, or null if it isn't a voters batch. */
export function votersIn(bytes: Uint8Array, at: number): VoterSet | null {
  if (controlTypeOf(bytes, at) !== ControlType.VOTERS) return null;
  for (const { value } of recordsOf(bytes, at)) {
    if (value === null) return null;
    const { voters } = VotersRecord.at(0).decode(new Reader(value));
    return voters.map(({ voterId, voterDirectoryId, endpoints }) => ({
      nodeId: voterId,
      directoryId: voterDirectoryId === ZERO_UUID ? null : voterDirectoryId,
      endpoints,
    }));
  }
  return null;
}

export function leaderChangeBatch(
  place: BatchPlace,
  leaderId: number,
  voters: readonly number[],
  granting: readonly number[],
): Uint8Array {
  const voter = (voterId: number) => ({ voterId, voterDirectoryId: ZERO_UUID });
  return controlBatch(place, ControlType.LEADER_CHANGE, (writer) =>
    LeaderChangeMessage.at(0).encode(writer, {
      version: 0,
      leaderId,
      voters: voters.map(voter),
      grantingVoters: granting.map(voter),
    }),
  );
}

export function snapshotHeaderBatch(place: BatchPlace, lastTimestampMs: number): Uint8Array {
  return controlBatch(place, ControlType.SNAPSHOT_HEADER, (writer) =>
    SnapshotHeaderRecord.at(0).encode(writer, {
      version: 0,
      lastContainedLogTimestamp: lastTimestampMs,
    }),
  );
}

export function snapshotFooterBatch(place: BatchPlace): Uint8Array {
  return controlBatch(place, ControlType.SNAPSHOT_FOOTER, (writer) =>
    SnapshotFooterRecord.at(0).encode(writer, { version: 0 }),
  );
}

function controlBatch(
  { baseOffset, epoch, timestampMs }: BatchPlace,
  type: ControlType,
  encodeValue: (writer: Writer) => void,
): Uint8Array {
  const key = Uint8Array.of(0, 0, 0, type);
  const writer = new Writer(64);
  encodeValue(writer);
  const value = writer.finish();
  const options = { baseOffset, leaderEpoch: epoch, control: true };
  return buildBatch([{ key, value, timestampMs }], options);
}

/** The type of a control batch's first record, or undefined for other batches. */
export function controlTypeOf(bytes: Uint8Array, at: number): number | undefined {
  if (!isControl(bytes, at)) return undefined;
  for (const { key } of recordsOf(bytes, at)) {
    return key === null || key.length < 4 ? undefined : readInt16(key, 2);
  }
  return undefined;
}

// The log directory actor's messages. It runs on worker 0 and manages the data directories' own
// metadata: which node and cluster they belong to, whether the last shutdown was clean, and what a
// previous broker left in them.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { ConfigValues } from "../../metadata/image.ts";
import type { DelegationTokenRecord } from "../../../protocol/src/kafka/records/metadata/10-delegation-token-record.ts";
import type { UserScramCredentialRecord } from "../../../protocol/src/kafka/records/metadata/11-user-scram-credential-record.ts";
import type { ClientQuotaRecord } from "../../../protocol/src/kafka/records/metadata/14-client-quota-record.ts";
import type { AccessControlEntryRecord } from "../../../protocol/src/kafka/records/metadata/18-access-control-entry-record.ts";
import type { ActorRef, Call, Cast } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";

export const logDirectoryKind = "log-directory";

export function logDirectoryRef(): ActorRef<LogDirectoryProtocol> {
  return refTo(logDirectoryKind, "0");
}

export type LogDirectoryFacts = {
  readonly path: string;
  /** Empty if the directory couldn't be read. */
  readonly directoryId: string;
  /** True if the previous run shut down cleanly. Its mark has been removed for this run. */
  readonly cleanStart: boolean;
  /** True if no write was lost, because the shutdown was clean or the OS kept running. */
  readonly hasAllWritten: boolean;
  /** The broker epoch of the run that last used it. A restored older copy has a lower one. */
  readonly brokerEpoch: number;
  /** Why the directory is offline, or null if it's in use. */
  readonly failure: string | null;
};

export type DirectoryFacts = {
  readonly clusterId: string;
  /** The node's directory id, which is that of its first directory. */
  readonly directoryId: string;
  /** This and `hasAllWritten` are true only if they hold for every directory. */
  readonly cleanStart: boolean;
  readonly hasAllWritten: boolean;
  readonly directories: readonly LogDirectoryFacts[];
};

/** A topic that Kafka has written. */
export type FoundTopic = {
  readonly name: string;
  /** Null if unknown. */
  readonly topicId: string | null;
  readonly partitionCount: number;
  /**
   * The latest leader epoch in Kafka's metadata or in any of the topic's logs, or -1 if unknown.
   */
  readonly latestLeaderEpoch: number;
  /** Null if the topic's configs are unknown. */
  readonly configs: ConfigValues | null;
};

/** Everything in Kafka's metadata log other than topics. */
export type FoundCluster = {
  /** The finalized level of `metadata.version`, or null if it isn't set. */
  readonly metadataVersion: number | null;
  /** Producer ids below this one may be in use. */
  readonly nextProducerId: number;
  /** This broker's dynamic configs, and the cluster defaults. */
  readonly ownConfigs: ConfigValues;
  readonly allBrokersConfigs: ConfigValues;
  readonly acls: readonly AccessControlEntryRecord[];
  readonly scramUsers: readonly UserScramCredentialRecord[];
  readonly quotas: readonly ClientQuotaRecord[];
  readonly tokens: readonly DelegationTokenRecord[];
};

export type ImportScan = {
  readonly topics: readonly FoundTopic[];
  /** Null if there's no usable Kafka metadata. */
  readonly cluster: FoundCluster | null;
};

export type ImportScanRequest = {
  readonly nodeId: number;
  /** A multi-node cluster imports no topics, because no node knows what the others have. */
  readonly isAlone: boolean;
};

export type NewIdentity = {
  readonly nodeId: number;
  /** The cluster id for a new directory. Null generates one. */
  readonly clusterId: string | null;
  /**
   * Whether the cluster id was set explicitly. If so, a directory of another cluster is rejected.
   */
  readonly isNamed: boolean;
  /** Whether a new directory may start a new cluster. */
  readonly begins: boolean;
  /**
   * Whether the node is part of a cluster, whose metadata says which copy of a partition is
   * current.
   */
  readonly hasOthers: boolean;
  /** If true, no other node can supply the metadata should this one lose it. */
  readonly isOnlyVoter: boolean;
};

export type LogDirectoryProtocol = {
  /**
   * Fails with `refused` and a clear message if a directory is unreadable or belongs to another
   * node.
   */
  prepare: Call<NewIdentity, Outcome<DirectoryFacts>>;
  /** Finds the data to import. Called while this node's metadata log has no cluster yet. */
  scanForImport: Call<ImportScanRequest, Outcome<ImportScan>>;
  /**
   * The broker has registered with the state of its directories. From now on, killing the process
   * loses nothing that it has written. With `hasOthers`, a boot mark records that, because another
   * node could lead instead.
   */
  registered: Cast<{ brokerEpoch: number; hasOthers: boolean }>;
  /**
   * A disk operation has failed, so writes to this directory may be missing when it's read again.
   */
  mayLackWrites: Cast<{ directory: string }>;
  /**
   * Writes the clean shutdown marks once everything else is closed. Skips the directories in
   * `except`.
   */
  markClean: Call<{ except: readonly string[] }, Outcome<null>>;
};

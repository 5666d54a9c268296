// What the log-directory actor hears: the public face of actors/log-directory. It lives on worker 0 and
// keeps what the data directories tell of themselves: whose they are, whether the last stop was clean, and
// what a node before this one has left in it.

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
  /** "": it could not be read. */
  readonly directoryId: string;
  /** The node stopped in good order; the mark has been taken away for this run. */
  readonly cleanStart: boolean;
  /** Nothing that was written in it is lost: a clean stop, or the system that had it in memory still runs. */
  readonly hasAllWritten: boolean;
  /** Broker epoch of the run that left it so. An older copy that was put in its place has an earlier one. */
  readonly brokerEpoch: number;
  /** Why nothing in it is served; null: it is. */
  readonly failure: string | null;
};

export type DirectoryFacts = {
  readonly clusterId: string;
  /** The node's own: of the first directory. */
  readonly directoryId: string;
  /** Of all directories. */
  readonly cleanStart: boolean;
  readonly hasAllWritten: boolean;
  readonly directories: readonly LogDirectoryFacts[];
};

/** A topic that another Kafka has written. */
export type FoundTopic = {
  readonly name: string;
  /** Null when nobody tells. */
  readonly topicId: string | null;
  readonly partitionCount: number;
  /** The latest leader epoch that Kafka's metadata or any of its logs know; -1 when none is known. */
  readonly latestLeaderEpoch: number;
  /** Null: what it was configured to is not known. */
  readonly configs: ConfigValues | null;
};

/** What Kafka's metadata log says besides topics. */
export type FoundCluster = {
  /** The finalized level of `metadata.version`; null when there is none. */
  readonly metadataVersion: number | null;
  /** Below it all producer ids may be in use. */
  readonly nextProducerId: number;
  /** Dynamic configs of this broker, and those of all brokers. */
  readonly ownConfigs: ConfigValues;
  readonly allBrokersConfigs: ConfigValues;
  readonly acls: readonly AccessControlEntryRecord[];
  readonly scramUsers: readonly UserScramCredentialRecord[];
  readonly quotas: readonly ClientQuotaRecord[];
  readonly tokens: readonly DelegationTokenRecord[];
};

export type Stock = {
  readonly topics: readonly FoundTopic[];
  /** Null when there is no metadata log of Kafka's that can be used. */
  readonly cluster: FoundCluster | null;
};

export type StockRequest = {
  readonly nodeId: number;
  /** Several nodes begin without topics: none of them could tell what the others have. */
  readonly isAlone: boolean;
};

export type NewIdentity = {
  readonly nodeId: number;
  /** Of a directory that is new; null: any. */
  readonly clusterId: string | null;
  /** A directory of another cluster is refused. */
  readonly isNamed: boolean;
  /** A new directory may be of a new cluster. */
  readonly begins: boolean;
  /** The node is part of a cluster, whose metadata says which copy of a partition is current. */
  readonly hasOthers: boolean;
  /** No other node can supply the metadata if this one has lost it. */
  readonly isOnlyVoter: boolean;
};

export type LogDirectoryProtocol = {
  /** `refused` with one clear sentence when the directory is another node's or unreadable. */
  /** `clusterId`: of a directory that is new; null: any. */
  prepare: Call<NewIdentity, Outcome<DirectoryFacts>>;
  /** What there is to take over: asked when the metadata log of this node knows of no cluster yet. */
  takeStock: Call<StockRequest, Outcome<Stock>>;
  /**
   * The cluster knows how this run has found its directories. If the process is killed from now on, nothing that
   * it has written is lost; `hasOthers`: another node could lead in its place, and has to be told so.
   */
  registered: Cast<{ brokerEpoch: number; hasOthers: boolean }>;
  /** A disk operation has failed: what was written in this directory may not be there when it is read again. */
  mayLackWrites: Cast<{ directory: string }>;
  /** After everything else has been closed cleanly; `except`: what is in these has not been. */
  markClean: Call<{ except: readonly string[] }, Outcome<null>>;
};

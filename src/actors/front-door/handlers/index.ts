// Every API that a node serves, in API key order. ApiVersions advertises exactly this list.

import type { SupportedApi } from "../services.ts";
import { createAcls, deleteAcls, describeAcls } from "./acls.ts";
import { heartbeat, joinGroup, leaveGroup, syncGroup } from "./classic-groups.ts";
import { alterClientQuotas, describeClientQuotas } from "./client-quotas.ts";
import { describeCluster, unregisterBroker, updateFeatures } from "./cluster.ts";
import {
  alterConfigs,
  describeConfigs,
  incrementalAlterConfigs,
  listConfigResources,
} from "./configs.ts";
import { consumerGroupDescribe, consumerGroupHeartbeat } from "./consumer-groups.ts";
import {
  createDelegationToken,
  describeDelegationToken,
  expireDelegationToken,
  renewDelegationToken,
} from "./delegation-tokens.ts";
import { fetch } from "./fetch.ts";
import { findCoordinator } from "./find-coordinator.ts";
import { deleteGroups, describeGroups, listGroups } from "./group-admin.ts";
import type { Handler } from "./handler.ts";
import { apiVersions, saslAuthenticate, saslHandshake } from "./handshake.ts";
import { describeLogDirs } from "./log-dirs.ts";
import { describeTopicPartitions, metadata } from "./metadata.ts";
import { offsetCommit, offsetDelete, offsetFetch, txnOffsetCommit } from "./offsets.ts";
import {
  deleteRecords,
  describeProducers,
  listOffsets,
  offsetForLeaderEpoch,
} from "./partitions.ts";
import { produce } from "./produce.ts";
import { addRaftVoter, describeQuorum, removeRaftVoter } from "./quorum.ts";
import {
  alterPartitionReassignments,
  electLeaders,
  listPartitionReassignments,
} from "./reassignments.ts";
import { alterUserScramCredentials, describeUserScramCredentials } from "./scram-credentials.ts";
import { createPartitions, createTopics, deleteTopics } from "./topics.ts";
import { describeTransactions, listTransactions } from "./transaction-admin.ts";
import {
  addOffsetsToTxn,
  addPartitionsToTxn,
  endTxn,
  initProducerId,
  writeTxnMarkers,
} from "./transactions.ts";

export const handlers: readonly Handler[] = [
  produce,
  fetch,
  listOffsets,
  metadata,
  offsetCommit,
  offsetFetch,
  findCoordinator,
  joinGroup,
  heartbeat,
  leaveGroup,
  syncGroup,
  describeGroups,
  listGroups,
  saslHandshake,
  apiVersions,
  createTopics,
  deleteTopics,
  deleteRecords,
  initProducerId,
  offsetForLeaderEpoch,
  addPartitionsToTxn,
  addOffsetsToTxn,
  endTxn,
  writeTxnMarkers,
  txnOffsetCommit,
  describeAcls,
  createAcls,
  deleteAcls,
  describeConfigs,
  alterConfigs,
  describeLogDirs,
  saslAuthenticate,
  createPartitions,
  createDelegationToken,
  renewDelegationToken,
  expireDelegationToken,
  describeDelegationToken,
  deleteGroups,
  electLeaders,
  incrementalAlterConfigs,
  alterPartitionReassignments,
  listPartitionReassignments,
  offsetDelete,
  describeClientQuotas,
  alterClientQuotas,
  describeUserScramCredentials,
  alterUserScramCredentials,
  describeQuorum,
  updateFeatures,
  describeCluster,
  describeProducers,
  unregisterBroker,
  describeTransactions,
  listTransactions,
  consumerGroupHeartbeat,
  consumerGroupDescribe,
  listConfigResources,
  describeTopicPartitions,
  addRaftVoter,
  removeRaftVoter,
];

/** Indexed by API key, with holes for unsupported APIs. */
export const handlerByKey: readonly (Handler | undefined)[] = handlers.reduce<
  (Handler | undefined)[]
>((table, each) => {
  table[each.apiKey] = each;
  return table;
}, []);

export const supportedApis: readonly SupportedApi[] = handlers.map(({ apiKey, advertised }) => ({
  apiKey,
  minVersion: advertised[0],
  maxVersion: advertised[1],
}));

// All controller operations. Each entry becomes a controller message that any node can forward. The
// names are sent between nodes, so don't rename them.

import { allocateProducerIds } from "./allocate-producer-ids.ts";
import { alterClientQuotas } from "./alter-client-quotas.ts";
import { alterPartition } from "./alter-partition.ts";
import { alterScramUsers } from "./alter-scram-users.ts";
import { assignDirectories } from "./assign-directories.ts";
import { changeConfigs, replaceConfigs } from "./change-configs.ts";
import { changeVoters } from "./change-voters.ts";
import { createAcls } from "./create-acls.ts";
import { createPartitions } from "./create-partitions.ts";
import { createTopics } from "./create-topics.ts";
import { deleteAcls } from "./delete-acls.ts";
import { createToken, expireToken, renewToken } from "./delegation-tokens.ts";
import { deleteTopics } from "./delete-topics.ts";
import { describeQuorum } from "./describe-quorum.ts";
import { electLeaders } from "./elect-leaders.ts";
import { failDirectory } from "./fail-directory.ts";
import { failReplica } from "./fail-replica.ts";
import { reassignPartitions } from "./reassign-partitions.ts";
import { registerBroker } from "./register-broker.ts";
import { stopBroker } from "./stop-broker.ts";
import { unregisterBroker } from "./unregister-broker.ts";
import { updateFeatures } from "./update-features.ts";

export const operations = {
  allocateProducerIds,
  alterClientQuotas,
  alterPartition,
  alterScramUsers,
  assignDirectories,
  changeConfigs,
  changeVoters,
  createAcls,
  createPartitions,
  createToken,
  createTopics,
  deleteAcls,
  deleteTopics,
  describeQuorum,
  electLeaders,
  expireToken,
  failDirectory,
  failReplica,
  reassignPartitions,
  registerBroker,
  renewToken,
  replaceConfigs,
  stopBroker,
  unregisterBroker,
  updateFeatures,
};

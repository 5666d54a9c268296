// The requests of a transactional producer, at the versions that select the old or the new
// protocol.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../../protocol/src/base/outcome.ts";
import type { Cluster } from "../../../../clients/node/src/cluster.ts";
import {
  bumpingApis,
  firstApis,
} from "../../../../clients/node/src/transactions/transaction-apis.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from "../../../../protocol/src/kafka/messages/10-find-coordinator.ts";

export type OffsetInGroup = {
  readonly groupId: string;
  readonly topic: string;
  readonly index: number;
  readonly offset: number;
};

export {
  addOffsets,
  addPartitions,
  initProducerId,
} from "../../../../clients/node/src/transactions/transaction-apis.ts";
export const produce = { old: firstApis.produce, new: bumpingApis.produce };
export const endTransaction = { old: firstApis.end, new: bumpingApis.end };
export const commitOffsets = { old: firstApis.commitOffsets, new: bumpingApis.commitOffsets };
const findApi = { request: FindCoordinatorRequest, response: FindCoordinatorResponse };
const TRANSACTION = 1;

/** Looks up the coordinator of a transactional id. */
export function findCoordinator(
  cluster: Cluster,
  transactionalId: string,
  done: (found: Outcome<number>) => void,
): void {
  const body = { keyType: TRANSACTION, coordinatorKeys: [transactionalId] };
  cluster.callAny(findApi, body, (outcome) => {
    if (!outcome.ok) return done(outcome);
    const found = outcome.value.coordinators[0];
    if (found?.errorCode !== ErrorCode.NONE) {
      return done(failure("refused", describeError(found?.errorCode ?? -1).name));
    }
    cluster.introduce(found.nodeId, found);
    done(success(found.nodeId));
  });
}

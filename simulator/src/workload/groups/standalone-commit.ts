// Commits an offset without joining the group.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import type { Cluster } from "../../../../clients/node/src/cluster.ts";
import type { CoordinatorLink } from "../../../../clients/node/src/group/coordinator-link.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from "../../../../protocol/src/kafka/messages/08-offset-commit.ts";

const api = { request: OffsetCommitRequest, response: OffsetCommitResponse };
const IDS_FROM_VERSION = 10;

export type StandaloneCommit = {
  readonly groupId: string;
  readonly topic: string;
  readonly offset: number;
};

/** Commits for partition 0. Calls `done` with whether the commit was acknowledged. */
export function commitStandalone(
  cluster: Cluster,
  link: CoordinatorLink,
  { groupId, topic, offset }: StandaloneCommit,
  done: (isAcked: boolean) => void,
): void {
  const topicId = cluster.topic(topic)?.topicId ?? ZERO_UUID;
  const partition = { partitionIndex: 0, committedOffset: BigInt(offset), committedMetadata: "" };
  const body = (version: number) => {
    const named =
      version < IDS_FROM_VERSION ? { name: topic, topicId: ZERO_UUID } : { name: "", topicId };
    return { groupId, memberId: "", topics: [{ ...named, partitions: [partition] }] };
  };
  link.call(api, body, (outcome) => {
    const code = outcome.ok ? outcome.value.topics[0]?.partitions[0]?.errorCode : undefined;
    if (code !== ErrorCode.NONE) link.forget();
    done(code === ErrorCode.NONE);
  });
}

// Handlers that describe the metadata quorum and change its voters. All are forwarded to the active
// controller.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from "../../../../protocol/src/kafka/messages/55-describe-quorum.ts";
import {
  AddRaftVoterRequest,
  AddRaftVoterResponse,
} from "../../../../protocol/src/kafka/messages/80-add-raft-voter.ts";
import {
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
} from "../../../../protocol/src/kafka/messages/81-remove-raft-voter.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { onCluster } from "../../../security/authorizer.ts";
import type {
  QuorumDescription,
  QuorumMember,
  VoterChange,
  VoterChangeResult,
} from "../../raft-node/messages.ts";
import { askController, errorOfController } from "../ask-controller.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ DescribeQuorum
//
// Returns the leader and the progress of each voter and observer.
// - v1: each replica's last fetch time and last caught-up time
// - v2: directory ids, error messages, and the voters' listeners

const TOPIC = "__cluster_metadata";
const DESCRIBE_TIMEOUT_MS = 10_000;
const DISKS_FROM_VERSION = 2;

export const describeQuorum = handler({
  request: DescribeQuorumRequest,
  response: DescribeQuorumResponse,
  versions: [0, 2],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("DESCRIBE"),
      refused: (errorCode) => ({ errorCode, topics: [] }),
    }),
  ],

  *handle({ services, apiVersion }, { topics }) {
    const hasDisks = apiVersion >= DISKS_FROM_VERSION;
    const answer = yield* askController(services, "describeQuorum", {}, DESCRIBE_TIMEOUT_MS);
    // The request must name exactly the metadata partition (`KafkaRaftClient`).
    const quorum = answer.ok && asksForMetadataAlone(topics) ? answer.value : undefined;
    const errorCode = answer.ok ? ErrorCode.NONE : errorOfController(answer);
    return {
      errorCode,
      errorMessage: "",
      topics: topics.map(({ topicName, partitions }) => ({
        topicName,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          ...partitionOf(quorum, hasDisks),
        })),
      })),
      ...(hasDisks ? { nodes: nodesOf(quorum) } : {}),
    };
  },
});

function asksForMetadataAlone(topics: DescribeQuorumRequest["topics"]): boolean {
  const [topic, ...others] = topics;
  if (topic?.topicName !== TOPIC || others.length > 0) return false;
  return topic.partitions.length === 1 && topic.partitions[0]!.partitionIndex === 0;
}

function nodesOf(quorum: QuorumDescription | undefined) {
  return (quorum?.voters ?? []).map(({ nodeId, endpoints }) => ({
    nodeId,
    listeners: endpoints.map(({ name, host, port }) => ({ name, host, port })),
  }));
}

function partitionOf(quorum: QuorumDescription | undefined, hasDisks: boolean) {
  if (quorum === undefined) return refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  if (quorum.leaderId < 0) return refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: "",
    leaderId: quorum.leaderId,
    leaderEpoch: quorum.term,
    highWatermark: quorum.highWatermark,
    leaderSinceTimestamp: quorum.leaderSinceMs,
    currentVoters: quorum.voters.map((member) => replicaOf(member, hasDisks)),
    observers: quorum.observers.map((member) => replicaOf(member, hasDisks)),
  };
}

/** The other fields keep their defaults (`DescribeQuorumResponse.singletonErrorResponse`). */
function refusal(errorCode: ErrorCode) {
  const errorMessage = describeError(errorCode).meaning;
  return {
    ...{ errorCode, errorMessage, leaderId: 0, leaderEpoch: 0, highWatermark: 0 },
    ...{ currentVoters: [], observers: [] },
  };
}

function replicaOf(member: QuorumMember, hasDisks: boolean) {
  const { nodeId, directoryId, logEndOffset, lastFetchMs, lastCaughtUpMs } = member;
  return {
    replicaId: nodeId,
    ...(hasDisks ? { replicaDirectoryId: directoryId ?? ZERO_UUID } : {}),
    logEndOffset,
    lastFetchTimestamp: lastFetchMs,
    lastCaughtUpTimestamp: lastCaughtUpMs,
  };
}

// ------------------------------------------------------------ AddRaftVoter
//
// Promotes an observer to voter once it has caught up.
// - v1: the client can ask for a response before the commit, but we always wait for it

export const addRaftVoter = handler({
  request: AddRaftVoterRequest,
  response: AddRaftVoterResponse,
  versions: [0, 1],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER"),
      refused: (errorCode) => ({ errorCode, errorMessage: null }),
    }),
  ],

  *handle(context, request) {
    const { clusterId, voterId, voterDirectoryId, listeners, timeoutMs } = request;
    const voter = { nodeId: voterId, directoryId: voterDirectoryId, endpoints: listeners };
    const change = { kind: "add", voter } as const;
    return yield* changeVoters(context, clusterId, change, timeoutMs);
  },
});

// ------------------------------------------------------------ RemoveRaftVoter
//
// Demotes a voter to observer.

const REMOVE_TIMEOUT_MS = 30_000;

export const removeRaftVoter = handler({
  request: RemoveRaftVoterRequest,
  response: RemoveRaftVoterResponse,
  versions: [0, 0],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER"),
      refused: (errorCode) => ({ errorCode, errorMessage: null }),
    }),
  ],

  *handle(context, { clusterId, voterId, voterDirectoryId }) {
    const voter = { nodeId: voterId, directoryId: voterDirectoryId, endpoints: [] };
    return yield* changeVoters(context, clusterId, { kind: "remove", voter }, REMOVE_TIMEOUT_MS);
  },
});

// -------------------------- shared by both voter changes (`KafkaRaftClient.handleAddVoterRequest`)

type VoterChangeResponse = {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
};

const errorOfResult: Readonly<
  Record<VoterChangeResult | "lost", readonly [ErrorCode, string | null]>
> = {
  done: [ErrorCode.NONE, null],
  notLeading: [ErrorCode.NOT_CONTROLLER, null],
  lost: [
    ErrorCode.NOT_CONTROLLER,
    "The controller changed before it answered: the voters may have been changed.",
  ],
  busy: [
    ErrorCode.REQUEST_TIMED_OUT,
    "Another change of the voters is in progress; try again later.",
  ],
  duplicate: [ErrorCode.DUPLICATE_VOTER, "The node is already a voter."],
  unknown: [ErrorCode.VOTER_NOT_FOUND, "No voter has this id and directory id."],
  notCaughtUp: [
    ErrorCode.REQUEST_TIMED_OUT,
    "The node does not fetch from the leader, or has not caught up with the metadata log.",
  ],
  lastVoter: [ErrorCode.INVALID_REQUEST, "The last voter cannot be removed."],
};

function* changeVoters(
  { services }: RequestContext,
  clusterId: string | null,
  change: VoterChange,
  timeoutMs: number,
): Routine<VoterChangeResponse> {
  if (clusterId !== null && clusterId !== services.clusterId) {
    const errorMessage = `The request is for another cluster; this one has the id ${services.clusterId}.`;
    return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID, errorMessage };
  }
  const problem = validateVoter(change);
  if (problem !== null) {
    return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: problem };
  }
  const answer = yield* askController(services, "changeVoters", change, timeoutMs);
  if (!answer.ok) {
    return { errorCode: errorOfController(answer), errorMessage: null };
  }
  const [errorCode, errorMessage] = errorOfResult[answer.value.result];
  return { errorCode, errorMessage };
}

/**
 * A voter is identified by node id and directory id (KIP-853). A new voter also needs a listener.
 */
function validateVoter({ kind, voter }: VoterChange): string | null {
  const { nodeId, directoryId, endpoints } = voter;
  if (nodeId < 0) return `Invalid voter id ${nodeId}.`;
  if (directoryId === ZERO_UUID) return "The request has no directory id for the voter.";
  return kind === "add" && endpoints.length === 0
    ? "The request has no listener for the voter."
    : null;
}

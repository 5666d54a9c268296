// One voter more or less, as the controller that leads says (`KafkaRaftClient.handleAddVoterRequest`).

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../runtime/routine.ts";
import type { VoterChange, VoterChangeResult } from "../raft-node/messages.ts";
import { askController, errorOfController } from "./ask-controller.ts";
import type { RequestContext } from "./request-context.ts";

type Told = {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
};

const told: Readonly<Record<VoterChangeResult | "lost", readonly [ErrorCode, string | null]>> = {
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

export function* changeVoters(
  { desk }: RequestContext,
  clusterId: string | null,
  change: VoterChange,
  timeoutMs: number,
): Routine<Told> {
  if (clusterId !== null && clusterId !== desk.clusterId) {
    const errorMessage = `The request is for another cluster; this one has the id ${desk.clusterId}.`;
    return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID, errorMessage };
  }
  const wrong = whatIsWrong(change);
  if (wrong !== null) {
    return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: wrong };
  }
  const answer = yield* askController(desk, "changeVoters", change, timeoutMs);
  if (!answer.ok) {
    return { errorCode: errorOfController(answer), errorMessage: null };
  }
  const [errorCode, errorMessage] = told[answer.value.result];
  return { errorCode, errorMessage };
}

/** A voter is a node with its disk (KIP-853), and one to be added is to be reached somewhere. */
function whatIsWrong({ kind, voter }: VoterChange): string | null {
  const { nodeId, directoryId, endpoints } = voter;
  if (nodeId < 0) return `Invalid voter id ${nodeId}.`;
  if (directoryId === ZERO_UUID) return "The request has no directory id for the voter.";
  return kind === "add" && endpoints.length === 0
    ? "The request has no listener for the voter."
    : null;
}

// Handlers for membership in classic groups: JoinGroup, SyncGroup, Heartbeat and LeaveGroup.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  JoinGroupRequest,
  JoinGroupResponse,
} from "../../../../protocol/src/kafka/messages/11-join-group.ts";
import {
  HeartbeatRequest,
  HeartbeatResponse,
} from "../../../../protocol/src/kafka/messages/12-heartbeat.ts";
import {
  LeaveGroupRequest,
  LeaveGroupResponse,
} from "../../../../protocol/src/kafka/messages/13-leave-group.ts";
import {
  SyncGroupRequest,
  SyncGroupResponse,
} from "../../../../protocol/src/kafka/messages/14-sync-group.ts";
import { onGroup } from "../../../security/authorizer.ts";
import type { JoinReply } from "../../group/messages.ts";
import { isRefused, noJoin } from "../../group/messages.ts";
import { askGroup } from "../ask-group.ts";
import type { RequestContext } from "../request-context.ts";
import { waitingForOthers } from "../request-context.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ JoinGroup
//
// Joins the group and waits for its next generation.
// - v0: the session timeout is also the rebalance timeout
// - v4: a new member receives its id and must rejoin with it (KIP-394)
// - v5: static members (KIP-345)
// - v7: a missing protocol is null instead of ""
// - v9: the leader can be asked to skip the assignment (KIP-814)

const REBALANCE_TIMEOUT_FROM_VERSION = 1;
const KNOWN_MEMBER_ID_FROM_VERSION = 4;
const NULL_PROTOCOL_FROM_VERSION = 7;
const SKIP_ASSIGNMENT_FROM_VERSION = 9;

export const joinGroup = handler({
  request: JoinGroupRequest,
  response: JoinGroupResponse,
  versions: [0, 9],
  access: ({ whole }) => [
    whole({
      needs: ({ groupId }) => onGroup("READ", groupId),
      refused: (errorCode, { memberId }, context) =>
        joinResponse(context, noJoin(errorCode, memberId)),
    }),
  ],

  *handle(context, request) {
    const { apiVersion, clientId, connection } = context;
    const error = validateJoin(context, request);
    if (error !== ErrorCode.NONE) return joinResponse(context, noJoin(error, request.memberId));
    const args = {
      groupId: request.groupId,
      memberId: request.memberId,
      groupInstanceId: request.groupInstanceId,
      clientId: clientId ?? "",
      clientHost: `/${connection.facts.remote.host}`,
      sessionTimeoutMs: request.sessionTimeoutMs,
      rebalanceTimeoutMs:
        apiVersion >= REBALANCE_TIMEOUT_FROM_VERSION
          ? request.rebalanceTimeoutMs
          : request.sessionTimeoutMs,
      protocolType: request.protocolType,
      // Copied so the frame can be released while the member waits.
      protocols: request.protocols.map(({ name, metadata }) => ({
        name,
        metadata: metadata.slice(),
      })),
      requiresKnownMemberId: apiVersion >= KNOWN_MEMBER_ID_FROM_VERSION,
      supportsSkippingAssignment: apiVersion >= SKIP_ASSIGNMENT_FROM_VERSION,
      reason: request.reason,
    };
    connection.releaseFrame(context.frame);
    // No timeout here: the group enforces the rebalance timeout.
    const joined = askGroup(context, "joinGroup", args, Infinity);
    const reply = yield* waitingForOthers(context, joined);
    return joinResponse(
      context,
      isRefused(reply) ? noJoin(reply.refused, request.memberId) : reply,
    );
  },
});

function validateJoin({ config }: RequestContext, request: JoinGroupRequest): ErrorCode {
  const { sessionTimeoutMinMs, sessionTimeoutMaxMs } = config.group;
  const { groupId, sessionTimeoutMs } = request;
  if (groupId === "") return ErrorCode.INVALID_GROUP_ID;
  return sessionTimeoutMs < sessionTimeoutMinMs || sessionTimeoutMs > sessionTimeoutMaxMs
    ? ErrorCode.INVALID_SESSION_TIMEOUT
    : ErrorCode.NONE;
}

function joinResponse({ apiVersion }: RequestContext, reply: JoinReply) {
  const { protocolName } = reply;
  return {
    ...reply,
    protocolName: apiVersion >= NULL_PROTOCOL_FROM_VERSION ? protocolName : (protocolName ?? ""),
    skipAssignment: apiVersion >= SKIP_ASSIGNMENT_FROM_VERSION && reply.skipAssignment,
  };
}

// ------------------------------------------------------------ SyncGroup
//
// The group leader submits the assignments, and every member receives its own.
// - v3: static members (KIP-345)
// - v5: protocol type and name are checked (KIP-559)

const PROTOCOL_FROM_VERSION = 5;
const noBytes = new Uint8Array(0);

export const syncGroup = handler({
  request: SyncGroupRequest,
  response: SyncGroupResponse,
  versions: [0, 5],
  access: ({ whole }) => [
    whole({ needs: ({ groupId }) => onGroup("READ", groupId), refused: failedSync }),
  ],

  *handle(context, request) {
    // Both fields are required from v5 on (KIP-559, `SyncGroupRequest`).
    const lacksProtocol = request.protocolType === null || request.protocolName === null;
    if (lacksProtocol && context.apiVersion >= PROTOCOL_FROM_VERSION) {
      return failedSync(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }
    if (request.groupId === "") return failedSync(ErrorCode.INVALID_GROUP_ID);
    const args = {
      groupId: request.groupId,
      generationId: request.generationId,
      memberId: request.memberId,
      groupInstanceId: request.groupInstanceId,
      protocolType: request.protocolType,
      protocolName: request.protocolName,
      // Copied so the frame can be released while the member waits.
      assignments: request.assignments.map(({ memberId, assignment }) => ({
        memberId,
        assignment: assignment.slice(),
      })),
    };
    context.connection.releaseFrame(context.frame);
    // No timeout here: the group limits how long members wait for the leader.
    const synced = askGroup(context, "syncGroup", args, Infinity);
    const reply = yield* waitingForOthers(context, synced);
    return isRefused(reply) ? failedSync(reply.refused) : { ...reply };
  },
});

function failedSync(errorCode: ErrorCode) {
  return { errorCode, assignment: noBytes };
}

// ------------------------------------------------------------ Heartbeat
//
// - v3: static members (KIP-345)

export const heartbeat = handler({
  request: HeartbeatRequest,
  response: HeartbeatResponse,
  versions: [0, 4],
  access: ({ whole }) => [
    whole({
      needs: ({ groupId }) => onGroup("READ", groupId),
      refused: (errorCode) => ({ errorCode }),
    }),
  ],

  *handle(context, request) {
    const { groupId, generationId, memberId, groupInstanceId } = request;
    if (groupId === "") return { errorCode: ErrorCode.INVALID_GROUP_ID };
    const args = { groupId, generationId, memberId, groupInstanceId };
    const reply = yield* askGroup(context, "heartbeat", args, context.config.requestTimeoutMs);
    const errorCode = isRefused(reply) ? reply.refused : reply.errorCode;
    // Sessions don't expire while groups are loading (`GroupCoordinatorService.heartbeat`).
    const isLoading = errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    return { errorCode: isLoading ? ErrorCode.NONE : errorCode };
  },
});

// ------------------------------------------------------------ LeaveGroup
//
// - v0-v2: one member, whose error is the top-level error
// - v3: multiple members, also by instance id (KIP-345)
// - v5: reasons (KIP-800)

const BATCHED_FROM_VERSION = 3;

export const leaveGroup = handler({
  request: LeaveGroupRequest,
  response: LeaveGroupResponse,
  versions: [0, 5],
  access: ({ whole }) => [
    whole({
      needs: ({ groupId }) => onGroup("READ", groupId),
      refused: (errorCode) => ({ errorCode }),
    }),
  ],

  *handle(context, request) {
    const { groupId } = request;
    if (groupId === "") return { errorCode: ErrorCode.INVALID_GROUP_ID };
    const isBatched = context.apiVersion >= BATCHED_FROM_VERSION;
    const members = isBatched
      ? request.members
      : [{ memberId: request.memberId, groupInstanceId: null, reason: null }];
    const args = { groupId, members };
    const reply = yield* askGroup(context, "leaveGroup", args, context.config.requestTimeoutMs);
    if (isRefused(reply)) return { errorCode: reply.refused };
    if (isBatched) return { errorCode: ErrorCode.NONE, members: reply.members };
    return { errorCode: reply.members[0]?.errorCode ?? ErrorCode.NONE };
  },
});

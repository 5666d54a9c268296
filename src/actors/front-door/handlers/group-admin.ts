// Handlers that list, describe and delete groups.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeGroupsRequest,
  DescribeGroupsResponse,
} from "../../../../protocol/src/kafka/messages/15-describe-groups.ts";
import {
  ListGroupsRequest,
  ListGroupsResponse,
} from "../../../../protocol/src/kafka/messages/16-list-groups.ts";
import {
  DeleteGroupsRequest,
  DeleteGroupsResponse,
} from "../../../../protocol/src/kafka/messages/42-delete-groups.ts";
import type { ReplyOf } from "../../../runtime/actor.ts";
import { askAll, askEffect } from "../../../runtime/routine.ts";
import { anyOf, NOT_ASKED, onCluster, onGroup } from "../../../security/authorizer.ts";
import type { GroupCoordinatorProtocol } from "../../group-coordinator/messages.ts";
import type { DescribedGroup, Refused } from "../../group/messages.ts";
import { isRefused } from "../../group/messages.ts";
import { askGroups, coordinatorsOf, errorOfCoordinator } from "../ask-group.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ ListGroups
//
// Lists the groups that this node coordinates.
// - v4: state filter (KIP-518)
// - v5: type filter (KIP-848)

type ListReply = ReplyOf<GroupCoordinatorProtocol, "listGroups">;

export const listGroups = handler({
  request: ListGroupsRequest,
  response: ListGroupsResponse,
  versions: [0, 5],
  access: ({ shown }) => [
    shown({
      in: "groups",
      needs: ({ groupId }) => anyOf(onGroup("DESCRIBE", groupId), onCluster("DESCRIBE")),
    }),
  ],

  *handle(context, request) {
    const args = { states: request.statesFilter, types: request.typesFilter };
    const timeoutMs = context.config.requestTimeoutMs;
    const questions = coordinatorsOf(context).map((ref) =>
      askEffect(ref, "listGroups", args, timeoutMs),
    );
    const outcomes = yield* askAll<ListReply>(questions);
    const listed = outcomes.map((outcome): ListReply =>
      outcome.ok ? outcome.value : { errorCode: errorOfCoordinator(outcome), groups: [] },
    );
    // NOT_COORDINATOR just means no groups here. Any other error, such as loading, fails the
    // request.
    const failed = listed.find(
      ({ errorCode }) => errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.NOT_COORDINATOR,
    );
    if (failed !== undefined) {
      return { errorCode: failed.errorCode, groups: [] };
    }
    const groups = listed.flatMap((each) =>
      each.groups.map(({ groupId, protocolType, state, groupType }) => ({
        groupId,
        protocolType,
        groupState: state,
        groupType,
      })),
    );
    return { errorCode: ErrorCode.NONE, groups };
  },
});

// ------------------------------------------------------------ DescribeGroups
//
// Describes classic groups.
// - v3: authorized operations
// - v4: static members
// - v6: GROUP_ID_NOT_FOUND (KIP-1043); earlier versions report a missing group as Dead

const OPERATIONS_FROM_VERSION = 3;
const NOT_FOUND_FROM_VERSION = 6;

export const describeGroups = handler({
  request: DescribeGroupsRequest,
  response: DescribeGroupsResponse,
  versions: [0, 6],
  access: ({ each }) => [
    each({
      of: "groups",
      into: "groups",
      needs: (groupId) => onGroup("DESCRIBE", groupId),
      refused: (errorCode, groupId) => ({ ...noGroup(groupId), errorCode }),
    }),
  ],

  *handle(context, request) {
    const asked = request.groups.map((groupId) => ({ groupId }));
    const timeoutMs = context.config.requestTimeoutMs;
    const replies = yield* askGroups(context, "describeGroup", asked, timeoutMs);
    const hasOperations = context.apiVersion >= OPERATIONS_FROM_VERSION;
    const groups = replies.map((reply, i) => {
      const groupId = request.groups[i]!;
      const answer = described(context, groupId, reply);
      if (answer.errorCode !== ErrorCode.NONE || !hasOperations) return answer;
      const authorizedOperations = request.includeAuthorizedOperations
        ? context.operationsOn("GROUP", groupId)
        : NOT_ASKED;
      return { ...answer, authorizedOperations };
    });
    return { groups };
  },
});

function noGroup(groupId: string) {
  return { groupId, groupState: "", protocolType: "", protocolData: "", members: [] };
}

function described(context: RequestContext, groupId: string, reply: DescribedGroup | Refused) {
  const nothing = noGroup(groupId);
  if (isRefused(reply)) {
    if (reply.refused !== ErrorCode.GROUP_ID_NOT_FOUND) {
      return { ...nothing, errorCode: reply.refused };
    }
    const dead = { ...nothing, groupState: "Dead" };
    if (context.apiVersion < NOT_FOUND_FROM_VERSION) return { ...dead, errorCode: ErrorCode.NONE };
    return { ...dead, errorCode: reply.refused, errorMessage: reply.why ?? null };
  }
  return {
    errorCode: ErrorCode.NONE,
    groupId,
    groupState: reply.state,
    protocolType: reply.protocolType,
    protocolData: reply.protocolName,
    members: reply.members.map(({ metadata, assignment, ...member }) => ({
      ...member,
      memberMetadata: metadata,
      memberAssignment: assignment,
    })),
  };
}

// ------------------------------------------------------------ DeleteGroups
//
// Deletes empty groups and their offsets.

export const deleteGroups = handler({
  request: DeleteGroupsRequest,
  response: DeleteGroupsResponse,
  versions: [0, 2],
  access: ({ each }) => [
    each({
      of: "groupsNames",
      into: "results",
      needs: (groupId) => onGroup("DELETE", groupId),
      refused: (errorCode, groupId) => ({ groupId, errorCode }),
    }),
  ],

  *handle(context, { groupsNames }) {
    const names = [...new Set(groupsNames)];
    const asked = names.map((groupId) => ({ groupId }));
    const timeoutMs = context.config.requestTimeoutMs;
    const replies = yield* askGroups(context, "deleteGroup", asked, timeoutMs);
    const results = replies.map((reply, i) => ({
      groupId: asked[i]!.groupId,
      errorCode: isRefused(reply) ? reply.refused : reply.errorCode,
    }));
    return { results };
  },
});

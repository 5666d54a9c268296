// DescribeGroups: v0-6. State and members of classic groups.
//
// Version notes:
// - v3: authorized operations
// - v4: static members
// - v6: GROUP_ID_NOT_FOUND (KIP-1043); before, a group that is not there is dead

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeGroupsRequest,
  DescribeGroupsResponse,
} from "../../../../protocol/src/kafka/messages/15-describe-groups.ts";
import { NOT_ASKED } from "../../../security/authorizer.ts";
import { onGroup } from "../../../security/need.ts";
import type { DescribedGroup, Refused } from "../../group/messages.ts";
import { isRefused } from "../../group/messages.ts";
import { askGroups } from "../groups/ask-group.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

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
    const tellsOperations = context.apiVersion >= OPERATIONS_FROM_VERSION;
    const groups = replies.map((reply, i) => {
      const groupId = request.groups[i]!;
      const answer = described(context, groupId, reply);
      if (answer.errorCode !== ErrorCode.NONE || !tellsOperations) return answer;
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

// SyncGroup: v0-5. The leader of a classic group hands out the assignments, all others fetch theirs.
//
// Version notes:
// - v3: static members (KIP-345)
// - v5: protocol type and name are compared (KIP-559)

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  SyncGroupRequest,
  SyncGroupResponse,
} from "../../../../protocol/src/kafka/messages/14-sync-group.ts";
import { onGroup } from "../../../security/need.ts";
import { isRefused } from "../../group/messages.ts";
import { askGroup } from "../groups/ask-group.ts";
import { waitingForOthers } from "../waiting.ts";
import { handler } from "./handler.ts";

const PROTOCOL_FROM_VERSION = 5;
const noBytes = new Uint8Array(0);

export const syncGroup = handler({
  request: SyncGroupRequest,
  response: SyncGroupResponse,
  versions: [0, 5],
  access: ({ whole }) => [whole({ needs: ({ groupId }) => onGroup("READ", groupId), refused })],

  *handle(context, request) {
    // KIP-559: from then on they are always said (`SyncGroupRequest`).
    const isUnsaid = request.protocolType === null || request.protocolName === null;
    if (isUnsaid && context.apiVersion >= PROTOCOL_FROM_VERSION) {
      return refused(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }
    if (request.groupId === "") return refused(ErrorCode.INVALID_GROUP_ID);
    const args = {
      groupId: request.groupId,
      generationId: request.generationId,
      memberId: request.memberId,
      groupInstanceId: request.groupInstanceId,
      protocolType: request.protocolType,
      protocolName: request.protocolName,
      // The frame is not kept for as long as members wait.
      assignments: request.assignments.map(({ memberId, assignment }) => ({
        memberId,
        assignment: assignment.slice(),
      })),
    };
    context.connection.letGo(context.frame);
    // Parked until the leader has come; the group bounds that.
    const synced = askGroup(context, "syncGroup", args, Infinity);
    const reply = yield* waitingForOthers(context, synced);
    return isRefused(reply) ? refused(reply.refused) : { ...reply };
  },
});

function refused(errorCode: ErrorCode) {
  return { errorCode, assignment: noBytes };
}

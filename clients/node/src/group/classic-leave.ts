// Leaves a classic group, so that the other members don't have to wait for the session to time out.
// Static members don't leave, because the group keeps their place (KIP-345).

import type { Draft } from "../../../../protocol/src/kafka/schema.ts";
import {
  LeaveGroupRequest,
  LeaveGroupResponse,
} from "../../../../protocol/src/kafka/messages/13-leave-group.ts";
import type { CoordinatorLink } from "./coordinator-link.ts";
import type { Identity } from "./membership.ts";

const leaveApi = { request: LeaveGroupRequest, response: LeaveGroupResponse };
const SEVERAL_FROM_VERSION = 3;

/** Best effort: calls `done` whether or not the request succeeds. */
export function leaveClassicGroup(
  link: CoordinatorLink,
  groupId: string,
  { memberId, groupInstanceId }: Identity,
  reason: string,
  done: () => void,
): void {
  if (memberId === "" || groupInstanceId !== null) return done();
  const body = (version: number): Draft<typeof LeaveGroupRequest> =>
    version >= SEVERAL_FROM_VERSION
      ? { groupId, members: [{ memberId, groupInstanceId, reason }] }
      : { groupId, memberId };
  link.call(leaveApi, body, () => done());
}

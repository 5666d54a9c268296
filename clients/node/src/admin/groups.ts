// Lists and deletes groups of any type.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  ListGroupsRequest,
  ListGroupsResponse,
} from "../../../../protocol/src/kafka/messages/16-list-groups.ts";
import {
  DeleteGroupsRequest,
  DeleteGroupsResponse,
} from "../../../../protocol/src/kafka/messages/42-delete-groups.ts";
import { ClientError } from "../client-error.ts";
import { errorIn } from "./answers.ts";
import type { AdminRequests } from "./requests.ts";
import { KeyType } from "./requests.ts";

const listApi = { request: ListGroupsRequest, response: ListGroupsResponse };
const deleteApi = { request: DeleteGroupsRequest, response: DeleteGroupsResponse };

export type ListedGroup = {
  readonly groupId: string;
  /** `classic`, `consumer`, `share` or `streams`. Empty if the broker doesn't report it. */
  readonly type: string;
  /** Group state, such as `Stable` or `Empty`. Empty if the broker doesn't report it. */
  readonly state: string;
  readonly protocolType: string;
  readonly coordinator: number;
};

export type ListedGroups = {
  readonly groups: readonly ListedGroup[];
  /** Errors by node id. Groups coordinated by these brokers are missing from the list. */
  readonly errors: ReadonlyMap<number, ClientError>;
};

const LOADING_TRIES_MAX = 5;

/** Queries every broker, because each knows only the groups it coordinates. */
export async function listGroups(requests: AdminRequests): Promise<ListedGroups> {
  const answers = await requests.everyBroker(async (nodeId) => {
    for (let tries = 1; ; tries++) {
      const answer = await requests.broker(nodeId, listApi, {}, { mayRepeat: true });
      const isLoading = answer.errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
      if (!isLoading || tries === LOADING_TRIES_MAX) return answer;
      await requests.backOff(tries);
    }
  });
  const groups: ListedGroup[] = [];
  const errors = new Map<number, ClientError>();
  for (const [coordinator, answer] of answers) {
    const error = answer instanceof ClientError ? answer : errorIn(answer, `broker ${coordinator}`);
    if (error !== null) errors.set(coordinator, error);
    if (answer instanceof ClientError) continue;
    for (const { groupId, groupType, groupState: state, protocolType } of answer.groups) {
      groups.push({ groupId, type: groupType.toLowerCase(), state, protocolType, coordinator });
    }
  }
  groups.sort((a, b) => (a.groupId < b.groupId ? -1 : 1));
  return { groups, errors };
}

export type ChangedGroup = { readonly groupId: string; readonly error: ClientError | null };

/** Deletes groups and their offsets. Fails for a group that has members. */
export async function deleteGroups(
  requests: AdminRequests,
  groupIds: readonly string[],
): Promise<ChangedGroup[]> {
  const ask = async (nodeId: number, some: readonly string[]) => {
    const { results } = await requests.broker(nodeId, deleteApi, { groupsNames: some });
    const replies = new Map(results.map(({ groupId, errorCode }) => [groupId, errorCode]));
    return some.map((groupId) => replies.get(groupId) ?? ErrorCode.UNKNOWN_SERVER_ERROR);
  };
  const codes = await requests.coordinatorsOf(groupIds, KeyType.GROUP, ask, (code) => code);
  return groupIds.map((groupId, at) => {
    const code = codes[at]!;
    return {
      groupId,
      error: code instanceof ClientError ? code : errorIn({ errorCode: code }, groupId),
    };
  });
}

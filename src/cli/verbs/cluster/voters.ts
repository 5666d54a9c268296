// Looks up the voters of the metadata quorum, for the commands that show or change them.

import { isVacant } from "../../../actors/raft-node/core/voters.ts";
import type {
  DescribedQuorum,
  QuorumMember,
} from "../../../../clients/node/src/admin/cluster-state.ts";
import { describeQuorum } from "../../../../clients/node/src/admin/cluster-state.ts";
import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import { isFollowing, isLeaderless, NO_LEADER } from "../../../reports/voters.ts";
import { CommandError } from "../../frame/errors.ts";
import { integerOf } from "../../frame/given.ts";

export async function quorumOf(requests: AdminRequests): Promise<DescribedQuorum> {
  try {
    return await describeQuorum(requests);
  } catch (error) {
    if (!isLeaderless(error)) throw error;
    throw new CommandError(`${NO_LEADER}; run 'gofka cluster health' to see which nodes are down`);
  }
}

export function nodeIdOf(word: string): number {
  return integerOf("ID", word, { max: 0x7fff_ffff });
}

export function voterWith({ members }: DescribedQuorum, id: number): QuorumMember | undefined {
  return members.find(({ nodeId, votes }) => votes && nodeId === id);
}

/** The remaining voters must commit the removal. If too few are running, the quorum would stall. */
export function checkMajorityWithout(quorum: DescribedQuorum, id: number): void {
  const remaining = quorum.members.filter(
    (member) => member.votes && member.nodeId !== id && !isVacant(member),
  );
  const away = remaining.filter((member) => !isFollowing(quorum, member));
  if (2 * away.length < remaining.length || away.length === 0) return;
  const ids = away.map(({ nodeId }) => nodeId).join(", ");
  throw new CommandError(
    `removing node ${id} would leave no running majority of voters; first start or remove node ${ids}`,
  );
}

// The role and lag of each member of the metadata quorum.

import type { DescribedQuorum, QuorumMember } from "../../clients/node/src/index.ts";

export function roleOf({ leaderId }: DescribedQuorum, { nodeId, votes }: QuorumMember) {
  if (!votes) return "observer";
  return nodeId === leaderId ? "leader" : "voter";
}

/** Returns the number of log entries by which the member is behind the leader. */
export function lagOf(quorum: DescribedQuorum, member: QuorumMember): number {
  const leader = quorum.members.find(({ nodeId }) => nodeId === quorum.leaderId);
  return Math.max(0, (leader?.logEndOffset ?? quorum.highWatermark) - member.logEndOffset);
}

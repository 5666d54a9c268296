// Diagnoses the voters of the metadata quorum.

import type { DescribedQuorum, QuorumMember } from "../../clients/node/src/index.ts";
import { ClientError } from "../../clients/node/src/index.ts";

/** A voter that hasn't fetched for this long is considered down. */
const SILENT_MS = 10_000;

export const NO_LEADER =
  "the metadata quorum has no leader, so nothing can be created or changed; start a " +
  "majority of the voters, or if their disks are lost, see 'gofka cluster quorum recover " +
  "--help'";

/**
 * A broker without a controller either reports that or keeps looking until the request times out.
 */
export function isLeaderless(error: unknown): boolean {
  if (!(error instanceof ClientError)) return false;
  return error.code === "NOT_LEADER_OR_FOLLOWER" || error.code === "timeout";
}

/** Apache Kafka also lists the node's earlier disks for a while. */
export function observerWith(quorum: DescribedQuorum, id: number): QuorumMember | undefined {
  return quorum.members.find(
    (member) => !member.votes && member.nodeId === id && isFollowing(quorum, member),
  );
}

export function isFollowing({ leaderId, members }: DescribedQuorum, member: QuorumMember): boolean {
  if (member.votes && member.nodeId === leaderId) return true;
  const isReplaced = members.some(
    ({ nodeId, lastFetchMs }) =>
      nodeId === member.nodeId && (lastFetchMs ?? 0) > (member.lastFetchMs ?? 0),
  );
  if (isReplaced) return false;
  const latestMs = Math.max(...members.map(({ lastFetchMs }) => lastFetchMs ?? 0));
  return latestMs - (member.lastFetchMs ?? 0) <= SILENT_MS;
}

/** Returns one sentence for each voter that doesn't count toward a majority. */
export function voterProblems(quorum: DescribedQuorum): readonly string[] {
  return quorum.members
    .filter((member) => member.votes && !isFollowing(quorum, member))
    .map(({ nodeId }) =>
      observerWith(quorum, nodeId) === undefined
        ? `controller ${nodeId} is not following the leader; start it, or if it is permanently gone, run 'gofka cluster quorum remove ${nodeId}'`
        : `controller ${nodeId} has a new disk and no vote yet; if it doesn't get one while all other voters are up, run 'gofka cluster quorum add ${nodeId}'`,
    );
}

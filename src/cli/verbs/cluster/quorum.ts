// `gofka cluster quorum`.

import { verb } from "../../frame/verb.ts";
import { isoTime } from "../../frame/times.ts";
import { quorumOf, voterProblems } from "./voters.ts";

export const command = verb({
  description: "shows which controller leads the metadata, and how far the others are",
  gives: {
    leader: "its id; null: none leads",
    term: "in which epoch it leads",
    committed: "up to where the metadata is committed",
    members: {
      description: "those that have the metadata",
      of: {
        node: "its id",
        role: "leader, voter or observer",
        lag: "how many entries it is behind the leader",
        lastFetch: { description: "when it last asked the leader; null: not known", isWide: true },
        lastCaughtUp: "when it last had all; null: not known",
      },
    },
  },
  isOne: true,
  details: "gofka cluster quorum add, remove and recover change the voters.",
  async run({ show, say, requests }) {
    const quorum = await quorumOf(await requests());
    const { leaderId, leaderEpoch, highWatermark, members } = quorum;
    const end = members.find(({ nodeId }) => nodeId === leaderId)?.logEndOffset ?? highWatermark;
    show([
      {
        leader: leaderId < 0 ? null : leaderId,
        term: leaderEpoch,
        committed: highWatermark,
        members: members.map(({ nodeId, votes, logEndOffset, lastFetchMs, lastCaughtUpMs }) => ({
          node: nodeId,
          role: votes ? (nodeId === leaderId ? "leader" : "voter") : "observer",
          lag: Math.max(0, end - logEndOffset),
          lastFetch: isoTime(lastFetchMs),
          lastCaughtUp: isoTime(lastCaughtUpMs),
        })),
      },
    ]);
    for (const problem of voterProblems(quorum)) say(problem);
  },
});

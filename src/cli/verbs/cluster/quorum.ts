// `gofka cluster quorum`.

import { lagOf, roleOf } from "../../../reports/quorum-members.ts";
import { verb } from "../../frame/verb.ts";
import { isoTime } from "../../frame/times.ts";
import { quorumOf } from "./voters.ts";
import { voterProblems } from "../../../reports/voters.ts";

export const command = verb({
  description: "show the leader of the metadata quorum and each member's lag",
  gives: {
    leader: "ID of the leader; null if none",
    term: "current term (leader epoch)",
    committed: "high watermark of the metadata log",
    members: {
      description: "voters and observers",
      of: {
        node: "node ID",
        role: "leader, voter or observer",
        lag: "number of entries behind the leader",
        lastFetch: { description: "time of its last fetch; null if unknown", isWide: true },
        lastCaughtUp: "last time it was fully caught up; null if unknown",
      },
    },
  },
  isOne: true,
  details: "To change the voters, use gofka cluster quorum add, remove or recover.",
  async run({ show, say, requests }) {
    const quorum = await quorumOf(await requests());
    const { leaderId, leaderEpoch, highWatermark, members } = quorum;
    show([
      {
        leader: leaderId < 0 ? null : leaderId,
        term: leaderEpoch,
        committed: highWatermark,
        members: members.map((member) => ({
          node: member.nodeId,
          role: roleOf(quorum, member),
          lag: lagOf(quorum, member),
          lastFetch: isoTime(member.lastFetchMs),
          lastCaughtUp: isoTime(member.lastCaughtUpMs),
        })),
      },
    ]);
    for (const problem of voterProblems(quorum)) say(problem);
  },
});

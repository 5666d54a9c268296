// DescribeQuorum: who leads the metadata log, who votes and who follows, as the Raft node that leads says.

import { relayed } from "../operation.ts";

const nobody = {
  leaderId: -1,
  leaderSinceMs: -1,
  term: -1,
  highWatermark: -1,
  voters: [],
  observers: [],
};

export const describeQuorum = relayed({
  message: {},
  askedBy: "anyNode",
  call: "describeQuorum",
  answerAtOnce: () => undefined,
  nobodyLeads: nobody,
  lost: nobody,
  /** That nobody leads is what it asks for. */
  isToBeAskedAgain: () => false,
});

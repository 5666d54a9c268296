// DescribeQuorum: the metadata log's leader, voters and observers, as the leader's Raft node sees
// them.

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
  /** "No leader" is a valid answer to this request. */
  isToBeAskedAgain: () => false,
});

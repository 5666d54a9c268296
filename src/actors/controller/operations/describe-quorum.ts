// DescribeQuorum: the metadata log's leader, voters and observers, as the leader's Raft node sees
// them.

import { relayed } from "../operation.ts";

const leaderless = {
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
  noLeader: leaderless,
  lost: leaderless,
  /** "No leader" is a valid answer to this request. */
  shouldRetry: () => false,
});

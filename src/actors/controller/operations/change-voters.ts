// AddRaftVoter and RemoveRaftVoter, which change one voter at a time.

import { isWritableVoter } from "../../../metadata/control-records.ts";
import { relayed } from "../operation.ts";

const voter = {
  nodeId: "number",
  directoryId: "string?",
  endpoints: [{ name: "string", host: "string", port: "number" }],
} as const;

export const changeVoters = relayed({
  message: { kind: "add|remove", voter },
  askedBy: "anyNode",
  call: "changeVoters",
  answerAtOnce: (change) => (isWritableVoter(change.voter) ? undefined : { result: "unknown" }),
  noLeader: { result: "notLeading" },
  lost: { result: "lost" },
  shouldRetry: ({ result }) => result === "notLeading",
});

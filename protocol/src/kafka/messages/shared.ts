// Shapes that several messages have in common.

import { int32, string } from "../schema.ts";

/** A broker's address, sent along with a leader change (KIP-951). */
export const nodeEndpoint = {
  nodeId: int32,
  host: string,
  port: int32,
  rack: string.nullable().orElse(null),
};

/** A partition's current leader, or -1 if not reported. */
export const leaderIdAndEpoch = {
  leaderId: int32.orElse(-1),
  leaderEpoch: int32.orElse(-1),
};

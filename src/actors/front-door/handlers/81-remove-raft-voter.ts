// RemoveRaftVoter: v0. A voter votes no more; it goes on following.

import {
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
} from "../../../../protocol/src/kafka/messages/81-remove-raft-voter.ts";
import { onCluster } from "../../../security/need.ts";
import { changeVoters } from "../change-voters.ts";
import { handler } from "./handler.ts";

const WITHIN_MS = 30_000;

export const removeRaftVoter = handler({
  request: RemoveRaftVoterRequest,
  response: RemoveRaftVoterResponse,
  versions: [0, 0],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER"),
      refused: (errorCode) => ({ errorCode, errorMessage: null }),
    }),
  ],

  *handle(context, { clusterId, voterId, voterDirectoryId }) {
    const voter = { nodeId: voterId, directoryId: voterDirectoryId, endpoints: [] };
    return yield* changeVoters(context, clusterId, { kind: "remove", voter }, WITHIN_MS);
  },
});

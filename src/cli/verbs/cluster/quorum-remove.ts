// `gofka cluster quorum remove`.

import { LOST_DIRECTORY } from "../../../actors/raft-node/core/voters.ts";
import { removeVoter } from "../../../../clients/node/src/admin/cluster-state.ts";
import { CommandError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { checkMajorityWithout, nodeIdOf, quorumOf, voterWith } from "./voters.ts";

export const command = verb({
  description: "remove a controller from the voters of the metadata quorum",
  takes: "ID",
  changes: true,
  confirms: true,
  details:
    "A running node stays a broker. With controller.quorum.auto.join.enable, it rejoins immediately.",
  examples: ["cluster quorum remove 3"],
  async run({ args, say, confirm, requests: connect }) {
    const nodeId = nodeIdOf(args.words[0]!);
    const requests = await connect();
    const quorum = await quorumOf(requests);
    const directoryId = voterWith(quorum, nodeId)?.directoryId;
    if (directoryId === undefined) {
      throw new CommandError(
        `node ${nodeId} is not a voter; run 'gofka cluster quorum' to see the voters`,
      );
    }
    const others = quorum.members.filter((member) => member.votes && member.nodeId !== nodeId);
    if (others.length === 0) throw new CommandError(`node ${nodeId} is the only voter`);
    checkMajorityWithout(quorum, nodeId);
    const ids = others.map((member) => member.nodeId).join(", ");
    await confirm(`This removes node ${nodeId} from the voters. Remaining voters: ${ids}.`);
    // A voter that has never started is known only by its node ID, so any directory ID matches.
    await removeVoter(requests, { nodeId, directoryId: directoryId ?? LOST_DIRECTORY });
    say(`node ${nodeId} is no longer a voter`);
  },
});

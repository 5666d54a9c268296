// `gofka cluster quorum add`.

import { isVacant } from "../../../actors/raft-node/core/voters.ts";
import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import { writeUuid } from "../../../../protocol/src/base/uuid.ts";
import type { VoterListener } from "../../../../clients/node/src/admin/cluster-state.ts";
import { addVoter, removeVoter } from "../../../../clients/node/src/admin/cluster-state.ts";
import { describeConfigs } from "../../../../clients/node/src/admin/configs.ts";
import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import { parseAddress } from "../../../config/quorum.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import type { Args } from "../../frame/given.ts";
import { verb } from "../../frame/verb.ts";
import { checkMajorityWithout, nodeIdOf, quorumOf, voterWith } from "./voters.ts";
import { isFollowing, observerWith } from "../../../reports/voters.ts";

export const command = verb({
  description: "add a running controller to the voters of the metadata quorum",
  takes: "ID",
  options: {
    "--address": {
      description: "the node's controller address; not needed for a voter with a new disk",
      value: "HOST:PORT",
    },
    "--directory-id": {
      description:
        "directory.id from its meta.properties; only needed if an earlier Gofka release is the leader",
      value: "ID",
    },
    "--listener": {
      description: "name of the controller listener (default CONTROLLER)",
      value: "NAME",
    },
  },
  changes: true,
  details: `A voter whose disk was replaced regains its vote automatically, unless the quorum's leader runs
Apache Kafka or an earlier Gofka release. In that case, this command moves the vote to the new disk.`,
  examples: ["cluster quorum add 4 --address 10.0.0.4:9093"],
  async run({ args, say, requests: connect }) {
    const nodeId = nodeIdOf(args.words[0]!);
    const named = listenerIn(args);
    const disk = args.text("--directory-id");
    if (disk !== undefined && !writeUuid(new Uint8Array(16), 0, disk)) {
      throw usageError(`--directory-id must be a 22-character ID, got "${disk}"`);
    }
    const requests = await connect();
    const quorum = await quorumOf(requests);
    const voter = voterWith(quorum, nodeId);
    if (voter !== undefined && isFollowing(quorum, voter)) {
      if (voter.directoryId === null || disk === voter.directoryId) {
        return say(`node ${nodeId} is already a voter`);
      }
      if (disk === undefined) {
        return say(
          `node ${nodeId} is already a voter, with directory ${voter.directoryId}; if its meta.properties has a different directory.id, add --directory-id`,
        );
      }
    }
    const directoryId = disk ?? observerWith(quorum, nodeId)?.directoryId;
    if (directoryId === undefined) {
      throw new CommandError(`node ${nodeId} is not following the quorum; start it first`);
    }
    if (directoryId === null) throw new CommandError("the voters of this cluster can't be changed");
    await checkIsController(requests, nodeId);
    const listeners = named === undefined ? (voter?.listeners ?? []) : [named];
    if (listeners.length === 0) {
      throw usageError(`--address is required: the controller address of node ${nodeId}`);
    }
    if (voter !== undefined && voter.directoryId !== null && !isVacant(voter)) {
      checkMajorityWithout(quorum, nodeId);
      await removeVoter(requests, { nodeId, directoryId: voter.directoryId });
      const address = bootstrapAddress(listeners[0]!);
      say(
        `the old disk is no longer a voter; if the next step fails, run 'gofka cluster quorum add ${nodeId} --address ${address}'`,
      );
    }
    await addVoter(requests, { nodeId, directoryId }, listeners);
    say(`node ${nodeId} is now a voter`);
  },
});

function listenerIn(args: Args): VoterListener | undefined {
  const text = args.text("--address");
  if (text === undefined) return undefined;
  const address = parseAddress(text, "--address");
  if (typeof address === "string") throw usageError(address);
  return { name: args.text("--listener") ?? "CONTROLLER", ...address };
}

/** Brokers follow the quorum too. Adding one would create a voter that never runs for election. */
async function checkIsController(requests: AdminRequests, nodeId: number): Promise<void> {
  const { brokers } = await requests.metadata([]);
  if (!brokers.some((broker) => broker.nodeId === nodeId)) return;
  const resource = { type: "broker", name: String(nodeId), keys: ["process.roles"] } as const;
  const [described] = await describeConfigs(requests, [resource]);
  if (described?.configs[0]?.value?.trim() !== "broker") return;
  throw new CommandError(
    `node ${nodeId} is not a controller; add controller to its process.roles first`,
  );
}

// `gofka cluster unregister`.

import {
  describeCluster,
  unregisterBroker,
} from "../../../../clients/node/src/admin/cluster-state.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { CommandError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { namesInLine } from "../../../reports/text.ts";
import { nodeIdOf } from "./voters.ts";

export const command = verb({
  description: "unregister a broker that has been permanently shut down",
  takes: "ID",
  changes: true,
  details:
    "The broker must be down and have no replicas left. If it starts again, it registers again.",
  examples: ["cluster unregister 3"],
  async run({ args, say, requests: connect }) {
    const id = nodeIdOf(args.words[0]!);
    const requests = await connect();
    const { brokers } = await describeCluster(requests);
    if (brokers.some(({ nodeId, isFenced }) => nodeId === id && !isFenced)) {
      throw new CommandError(`broker ${id} is running; stop it first`);
    }
    const names = (await describeTopics(requests, null))
      .filter(({ partitions }) => partitions.some(({ replicas }) => replicas.includes(id)))
      .map(({ name }) => name);
    if (names.length > 0) {
      throw new CommandError(
        `broker ${id} still has replicas of ${namesInLine(names, 5)}; move them with 'gofka partitions reassign'`,
      );
    }
    await unregisterBroker(requests, id);
    say(`broker ${id} is unregistered`);
  },
});

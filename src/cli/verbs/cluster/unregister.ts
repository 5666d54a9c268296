// `gofka cluster unregister`.

import {
  describeCluster,
  unregisterBroker,
} from "../../../../clients/node/src/admin/cluster-state.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { Complaint } from "../../frame/exit-codes.ts";
import { verb } from "../../frame/verb.ts";
import { namesInLine } from "../choose.ts";
import { nodeIdOf } from "./voters.ts";

export const command = verb({
  what: "makes the cluster forget a broker that is gone for good",
  takes: "ID",
  changes: true,
  more: "The broker must be down and have no replicas left. If it starts again, it registers again.",
  examples: ["cluster unregister 3"],
  async run({ given, say, requests: connect }) {
    const id = nodeIdOf(given.words[0]!);
    const requests = await connect();
    const { brokers } = await describeCluster(requests);
    if (brokers.some(({ nodeId, isFenced }) => nodeId === id && !isFenced)) {
      throw new Complaint(`broker ${id} is running; stop it first`);
    }
    const names = (await describeTopics(requests, null))
      .filter(({ partitions }) => partitions.some(({ replicas }) => replicas.includes(id)))
      .map(({ name }) => name);
    if (names.length > 0) {
      throw new Complaint(
        `broker ${id} still has replicas of ${namesInLine(names, 5)}; move them with gofka partitions reassign`,
      );
    }
    await unregisterBroker(requests, id);
    say(`broker ${id} is unregistered`);
  },
});

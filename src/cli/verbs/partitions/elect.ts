// `gofka partitions elect`.

import { electLeaders } from "../../../../clients/node/src/admin/partitions.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { verb } from "../../frame/verb.ts";
import { counted } from "../../../reports/text.ts";
import { choosePartitions } from "../choose.ts";

export const command = verb({
  description: "elect the preferred leader of each partition",
  takes: "[TOPIC[:PARTITION,...]...]",
  names: "topics",
  options: {
    "--unclean": {
      description:
        "for leaderless partitions, elect any live replica; records that it doesn't have are lost",
    },
  },
  gives: { topic: "topic name", partition: "partition number", ...errorField },
  changes: true,
  confirms: "--unclean",
  async run(call) {
    const { args, confirm } = call;
    const requests = await call.requests();
    const topics = await describeTopics(requests, null);
    const isUnclean = args.has("--unclean");
    const chosen = choosePartitions(args.words, topics)
      .filter(({ leader, replicas }) => (isUnclean ? leader < 0 : leader !== replicas[0]))
      .map(({ topic, partition }) => ({ topic, partition }));
    if (chosen.length === 0) {
      call.say(
        isUnclean
          ? "all partitions already have a leader"
          : "all partitions already have their preferred leader",
      );
      return showChanges(call, []);
    }
    if (isUnclean) {
      await confirm(
        `This allows an out-of-sync replica to lead ${counted(chosen.length, "partition")}; records that it doesn't have are permanently lost`,
      );
    }
    return showChanges(
      call,
      await electLeaders(requests, isUnclean ? "unclean" : "preferred", chosen),
    );
  },
});

// `gofka partitions elect`.

import { electLeaders } from "../../../../clients/node/src/admin/partitions.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { verb } from "../../frame/verb.ts";
import { counted } from "../../frame/text.ts";
import { choosePartitions } from "../choose.ts";

export const command = verb({
  description: "lets the first replica of each partition lead again",
  takes: "[TOPIC[:PARTITION,...]...]",
  names: "topics",
  options: {
    "--unclean": {
      description:
        "for partitions without a leader: any replica that lives leads, and records that it lacks are lost",
    },
  },
  gives: { topic: "its name", partition: "its number", ...errorField },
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
      call.say(isUnclean ? "all of them have a leader" : "the first replica leads all of them");
      return showChanges(call, []);
    }
    if (isUnclean) {
      await confirm(
        `This lets any replica lead ${counted(chosen.length, "partition")}; records that it lacks are lost for good`,
      );
    }
    return showChanges(
      call,
      await electLeaders(requests, isUnclean ? "unclean" : "preferred", chosen),
    );
  },
});

// `gofka cluster health`.

import { ExitCode } from "../../frame/exit-codes.ts";
import { verb } from "../../frame/verb.ts";
import { counted } from "../../frame/counted.ts";
import { lookAtCluster } from "./look.ts";

export const command = verb({
  what: "says whether all is well with a cluster, and what is not",
  gives: {
    healthy: "whether all is well; the exit code is 3 if not",
    brokers: "how many serve clients",
    partitions: "how many there are",
    offline: "how many of them have no leader, or only a replica in an offline directory",
    lacking: "how many have replicas that are behind",
    notPreferred: {
      what: "how many another than the first replica leads; gofka partitions elect mends it",
      isRare: true,
    },
    problems: "what is not well, a sentence each",
    warnings: { what: "risks that don't change the exit code, a sentence each", isRare: true },
  },
  isOne: true,
  async run({ show, format, terminal, requests }) {
    const look = await lookAtCluster(await requests());
    const { brokers, partitions, offline, lacking, notPreferred, problems, warnings } = look;
    const healthy = problems.length === 0;
    const counts = { offline: offline.length, lacking: lacking.length };
    if (format === "text") {
      const few = `${counted(brokers, "broker")}, ${counted(partitions, "partition")}`;
      const lines = healthy ? [`all is well: ${few}`] : problems;
      const notes = warnings.map((each) => `warning: ${each}`);
      terminal.write([...lines, ...notes].map((each) => `${each}\n`).join(""));
    } else show([{ healthy, brokers, partitions, ...counts, notPreferred, problems, warnings }]);
    return healthy ? ExitCode.DONE : ExitCode.NOT_WELL;
  },
});

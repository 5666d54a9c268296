// `gofka cluster health`.

import { ExitCode } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { counted } from "../../frame/text.ts";
import { checkClusterHealth } from "./health-checks.ts";

export const command = verb({
  description: "says whether all is well with a cluster, and what is not",
  gives: {
    healthy: "whether all is well; the exit code is 3 if not",
    brokers: "how many serve clients",
    partitions: "how many there are",
    offline: "how many of them have no leader, or only a replica in an offline directory",
    lacking: "how many have replicas that are behind",
    notPreferred: {
      description: "how many another than the first replica leads; gofka partitions elect mends it",
      isRare: true,
    },
    problems: "what is not well, a sentence each",
    warnings: {
      description: "risks that don't change the exit code, a sentence each",
      isRare: true,
    },
  },
  isOne: true,
  async run({ show, format, terminal, requests }) {
    const health = await checkClusterHealth(await requests());
    const { brokers, partitions, offline, lacking, notPreferred, problems, warnings } = health;
    const healthy = problems.length === 0;
    const counts = { offline: offline.length, lacking: lacking.length };
    if (format === "text") {
      const few = `${counted(brokers, "broker")}, ${counted(partitions, "partition")}`;
      const lines = healthy ? [`all is well: ${few}`] : problems;
      const notes = warnings.map((each) => `warning: ${each}`);
      terminal.write([...lines, ...notes].map((each) => `${each}\n`).join(""));
    } else show([{ healthy, brokers, partitions, ...counts, notPreferred, problems, warnings }]);
    return healthy ? ExitCode.OK : ExitCode.UNHEALTHY;
  },
});

// `gofka cluster health`.

import { ExitCode } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { counted } from "../../../reports/text.ts";
import { checkClusterHealth } from "../../../reports/health.ts";
import { healthAdmin } from "./health-admin.ts";

export const command = verb({
  description: "check the health of a cluster",
  gives: {
    healthy: "whether the cluster is healthy; if not, the exit code is 3",
    brokers: "number of brokers serving clients",
    partitions: "number of partitions",
    offline: "number of partitions without a leader, or whose only replica is offline",
    lacking: "number of partitions with out-of-sync replicas",
    notPreferred: {
      description:
        "number of partitions not led by their preferred replica; see gofka partitions elect",
      isRare: true,
    },
    problems: "one sentence per problem",
    warnings: {
      description: "one sentence per risk that doesn't affect the exit code",
      isRare: true,
    },
  },
  isOne: true,
  async run({ show, format, terminal, requests }) {
    const health = await checkClusterHealth(healthAdmin(await requests()));
    const { brokers, partitions, offline, lacking, notPreferred, problems, warnings } = health;
    const healthy = problems.length === 0;
    const counts = { offline: offline.length, lacking: lacking.length };
    if (format === "text") {
      const few = `${counted(brokers, "broker")}, ${counted(partitions, "partition")}`;
      const lines = healthy ? [`healthy: ${few}`] : problems;
      const notes = warnings.map((each) => `warning: ${each}`);
      terminal.write([...lines, ...notes].map((each) => `${each}\n`).join(""));
    } else show([{ healthy, brokers, partitions, ...counts, notPreferred, problems, warnings }]);
    return healthy ? ExitCode.OK : ExitCode.UNHEALTHY;
  },
});

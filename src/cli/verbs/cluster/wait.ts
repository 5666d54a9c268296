// `gofka cluster wait`.

import { monotonicMs, pause } from "../../../../protocol/src/base/timers.ts";
import { ClientError } from "../../../../clients/node/src/client-error.ts";
import { CommandError, ExitCode } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import type { ClusterHealth } from "../../../reports/health.ts";
import { checkClusterHealth } from "../../../reports/health.ts";
import { healthAdmin } from "./health-admin.ts";

const EVERY_MS = 200;
const BROKERS_MAX = 10_000;

export const command = verb({
  description: "wait until a cluster is ready",
  options: {
    "--brokers": { description: "number of brokers to wait for (default 1)", value: "N" },
    "--topic": {
      description: "wait until this topic exists and all its partitions have a leader",
      value: "TOPIC",
      isMany: true,
    },
    "--healthy": { description: "wait until gofka cluster health reports no problems" },
  },
  details:
    "Exits with 0 once the cluster is ready, or with 3 after --timeout. Use it in scripts and tests.",
  examples: ["cluster wait --brokers 3 --healthy --timeout 60"],
  async run({ args, progress, requests: connect }) {
    const untilMs = monotonicMs() + (args.durationMs("--timeout") ?? 30_000);
    const brokers = args.number("--brokers", { min: 1, max: BROKERS_MAX }) ?? 1;
    const topics = args.all("--topic");
    for (;;) {
      const missing = await unmetCondition(
        { brokers, topics, isHealthy: args.has("--healthy") },
        connect,
      );
      if (missing === undefined) return ExitCode.OK;
      if (monotonicMs() >= untilMs) throw new CommandError(missing, ExitCode.UNHEALTHY);
      progress(`waiting: ${missing}`);
      await pause(EVERY_MS);
    }
  },
});

type WaitConditions = {
  readonly brokers: number;
  readonly topics: readonly string[];
  readonly isHealthy: boolean;
};

/** Describes the first unmet condition, or returns undefined if all are met. */
async function unmetCondition(
  { brokers, topics, isHealthy }: WaitConditions,
  connect: () => Promise<Parameters<typeof healthAdmin>[0]>,
): Promise<string | undefined> {
  let health: ClusterHealth;
  try {
    health = await checkClusterHealth(healthAdmin(await connect()));
  } catch (error) {
    const isAway = error instanceof CommandError && error.exitCode === ExitCode.NO_CLUSTER;
    if (isAway || error instanceof ClientError) return error.message;
    throw error;
  }
  if (health.brokers < brokers) return `${health.brokers} of ${brokers} brokers are up`;
  const absent = topics.find((topic) => !health.topics.includes(topic));
  if (absent !== undefined) return `topic "${absent}" doesn't exist yet`;
  const leaderless = health.offline.find((name) => topics.includes(name.replace(/-\d+$/, "")));
  if (leaderless !== undefined) return `${leaderless} has no leader yet`;
  return isHealthy ? health.problems[0] : undefined;
}

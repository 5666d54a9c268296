// `gofka cluster wait`.

import { monotonicMs, pause } from "../../../../protocol/src/base/timers.ts";
import { ClientError } from "../../../../clients/node/src/client-error.ts";
import { Complaint, ExitCode } from "../../frame/exit-codes.ts";
import { verb } from "../../frame/verb.ts";
import type { Look } from "./look.ts";
import { lookAtCluster } from "./look.ts";

const EVERY_MS = 200;
const BROKERS_MAX = 10_000;

export const command = verb({
  what: "waits until a cluster serves clients",
  options: {
    "--brokers": { what: "until so many of them are there (default 1)", value: "N" },
    "--topic": {
      what: "until it is there and all its partitions are led",
      value: "TOPIC",
      isMany: true,
    },
    "--healthy": { what: "until all is well, as gofka cluster health sees it" },
  },
  more: `The exit code is 0 as soon as it does, and 3 when it does not within --timeout. For scripts that start a
cluster, and for tests.`,
  examples: ["cluster wait --brokers 3 --healthy --timeout 60"],
  async run({ given, progress, requests: connect }) {
    const untilMs = monotonicMs() + (given.durationMs("--timeout") ?? 30_000);
    const brokers = given.number("--brokers", { min: 1, max: BROKERS_MAX }) ?? 1;
    const topics = given.all("--topic");
    for (;;) {
      const missing = await lookFor(
        { brokers, topics, isHealthy: given.has("--healthy") },
        connect,
      );
      if (missing === undefined) return ExitCode.DONE;
      if (monotonicMs() >= untilMs) throw new Complaint(missing, ExitCode.NOT_WELL);
      progress(`waiting: ${missing}`);
      await pause(EVERY_MS);
    }
  },
});

type Wanted = {
  readonly brokers: number;
  readonly topics: readonly string[];
  readonly isHealthy: boolean;
};

/** Describes the first unmet condition, or returns undefined if all are met. */
async function lookFor(
  { brokers, topics, isHealthy }: Wanted,
  connect: () => Promise<Parameters<typeof lookAtCluster>[0]>,
): Promise<string | undefined> {
  let look: Look;
  try {
    look = await lookAtCluster(await connect());
  } catch (error) {
    const isAway = error instanceof Complaint && error.exitCode === ExitCode.NO_CLUSTER;
    if (isAway || error instanceof ClientError) return error.message;
    throw error;
  }
  if (look.brokers < brokers) return `${look.brokers} of ${brokers} brokers are there`;
  const absent = topics.find((topic) => !look.topics.includes(topic));
  if (absent !== undefined) return `there is no topic ${absent} yet`;
  const leaderless = look.offline.find((name) => topics.includes(name.replace(/-\d+$/, "")));
  if (leaderless !== undefined) return `no broker leads ${leaderless} yet`;
  return isHealthy ? look.problems[0] : undefined;
}

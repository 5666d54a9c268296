// Repeatedly kills (-9) or pauses (SIGSTOP) the leaders of a topic with three replicas under load.
// Every record acknowledged with acks=all must be stored exactly once and in order, and two groups
// must resume from their offsets.
//
//   node test/foreign/kill-leaders.ts [--rounds 200] [--minutes 30]
//
// Stops at whichever limit comes first. `npm run test:long` runs a short version:
// test/node/leader-failover.long.test.ts.

import { parseArgs } from "node:util";
import { killed, paused } from "../support/failover/story.ts";
import { withFailoverStory } from "../support/failover/stage.ts";
import { Checks } from "./harness.ts";

const { values: given } = parseArgs({
  strict: false,
  options: {
    rounds: { type: "string", default: "200" },
    minutes: { type: "string", default: "240" },
  },
});
const rounds = Number(given.rounds);
const untilMs = performance.now() + Number(given.minutes) * 60_000;

function figures(values: readonly number[]): string {
  const sorted = values.toSorted((a, b) => a - b);
  const [median = 0, longest = 0] = [sorted[sorted.length >> 1], sorted.at(-1)];
  return `${sorted.length} rounds, without a leader for ${Math.round(median)} ms (median), ${Math.round(longest)} ms (longest)`;
}

const checks = new Checks();
await withFailoverStory(async (story, client, partitions) => {
  let done = 0;
  await checks.check("leaders fail and are replaced", async () => {
    for (; done < rounds && performance.now() < untilMs; done++) {
      const fault = done % 3 === 1 ? paused : killed;
      await story.round(fault, done % partitions);
      if (done % 10 === 9) {
        console.log(`      ${done + 1} rounds; ${story.counts().join()} records acknowledged`);
      }
    }
    return `${done} rounds`;
  });
  for (const [fault, silencesMs] of Object.entries(story.silencesMs)) {
    console.log(`      ${fault}: ${figures(silencesMs)}`);
  }
  await checks.check(
    "every acknowledged record is stored once, in order, and consumed",
    async () => {
      const counts = await story.verify(client);
      return `${counts.reduce((sum, count) => sum + count, 0)} records`;
    },
  );
});
checks.finish();
process.exit();

// Kills and pauses the leaders of a topic with three replicas, one after another, under load. Each
// node is a separate process. test/foreign/kill-leaders.ts does the same for hours.

import { strict as assert } from "node:assert";
import { it } from "node:test";
import { withFailoverStory } from "../support/failover/stage.ts";
import { killed, paused } from "../support/failover/story.ts";

const faults = [killed, paused, killed, killed];
/** Generous, because the machine may be heavily loaded. */
const LED_AGAIN_WITHIN_MS = 30_000;

it("failing leaders don't lose, duplicate or reorder acknowledged records, or stall groups", async (t) => {
  await withFailoverStory(async (story, client, partitions) => {
    for (const [round, fault] of faults.entries()) await story.round(fault, round % partitions);
    const counts = await story.verify(client);
    t.diagnostic(`${counts.join()} records; silences ${JSON.stringify(story.silencesMs)} ms`);
    const longestMs = Math.max(...Object.values(story.silencesMs).flat());
    assert.ok(longestMs < LED_AGAIN_WITHIN_MS, `${longestMs} ms without an acknowledgement`);
  });
});

// Timing of automatic commits.

import { strict as assert } from "node:assert";
import { test } from "node:test";
import { WorkedOffsets } from "../../src/api/worked-offsets.ts";
import { ClientError } from "../../src/client-error.ts";
import type { GroupConsumer } from "../../src/group/group-consumer.ts";

test("retries a failed commit even if no further message arrives", async () => {
  const commits: number[] = [];
  let failure: ClientError | undefined = new ClientError("refused", "NOT_COORDINATOR", "g");
  const commit: GroupConsumer["commit"] = (offsets, _, done) => {
    commits.push(...offsets!.map(({ offset }) => offset));
    done(failure);
  };
  const worked = new WorkedOffsets(
    { commit },
    () => 0,
    () => {},
  );
  worked.plan = { isAutomatic: true, intervalMs: undefined, messages: undefined };
  worked.workedTo({ topic: "t", partition: 0 }, "t-0", 5);
  worked.commitLeft();
  assert.deepEqual(commits, []);
  worked.commitIfDue(true);
  worked.commitLeft();
  assert.deepEqual(commits, [5, 5]);
  failure = undefined;
  worked.commitLeft();
  worked.commitLeft();
  assert.deepEqual(commits, [5, 5, 5]);
});

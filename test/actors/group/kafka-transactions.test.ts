// Loads transactional offsets that Kafka 4.3.1 wrote (recorded by kafka/record.ts).

import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { batchSizeAt } from "../../../protocol/src/kafka/record-batch.ts";
import { GroupLog } from "./group-log.ts";
import { GroupStage } from "./stage.ts";

test("loads Kafka's transactional offsets with the same result as Kafka", () => {
  const bytes = new Uint8Array(readFileSync(join(import.meta.dirname, "kafka/offsets.bin")));
  const log = new GroupLog();
  for (let at = 0; at < bytes.length; at += batchSizeAt(bytes, at)) {
    log.append(bytes.slice(at, at + batchSizeAt(bytes, at)));
  }
  const stage = new GroupStage({ log });
  assert.deepEqual(stage.offsets(), { "t-0": 10, "t-1": 15 });
  const unstable = -ErrorCode.UNSTABLE_OFFSET_COMMIT;
  assert.deepEqual(stage.stableOffsets(0, 1, 2), { "t-0": 10, "t-1": 15, "t-2": unstable });
});

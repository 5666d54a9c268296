// A hundred records through franz-go, sent and read back.

import assert from "node:assert/strict";
import type { Verified } from "../../../bench/load.ts";
import { load } from "../../../bench/load.ts";
import { freshName } from "../harness.ts";
import type { Login } from "./login.ts";

const RECORDS = 100;

/** It reads all that its topic has, and so wants one of its own. */
export async function franzGo({ bootstrap, ...login }: Login): Promise<void> {
  const options = { ...login, topic: freshName("franz-go"), records: RECORDS };
  await load("create", bootstrap, options);
  const { acked, read } = await load<Verified>("verify", bootstrap, options);
  assert.deepEqual({ acked, read }, { acked: RECORDS, read: RECORDS });
}

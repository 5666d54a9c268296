// Sends 100 records with franz-go and reads them back.

import assert from "node:assert/strict";
import type { Verified } from "../../../bench/load.ts";
import { load } from "../../../bench/load.ts";
import { freshName } from "../harness.ts";
import type { Login } from "./login.ts";

const RECORDS = 100;

/** Uses a fresh topic, because the verifier reads the whole topic. */
export async function franzGo({ bootstrap, ...login }: Login): Promise<void> {
  const options = { ...login, topic: freshName("franz-go"), records: RECORDS };
  await load("create", bootstrap, options);
  const { acked, read } = await load<Verified>("verify", bootstrap, options);
  assert.deepEqual({ acked, read }, { acked: RECORDS, read: RECORDS });
}

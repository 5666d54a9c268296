// `gofka dump records`.

import { isControl, isCrcRight, recordsOf } from "../../../../protocol/src/kafka/record-batch.ts";
import { batchesIn } from "../../dump/batch-file.ts";
import type { StoredKind } from "../../dump/stored-records.ts";
import { kindOfFile, readStored, storedKinds } from "../../dump/stored-records.ts";
import { ExitCode } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { textOf } from "../../../records/json-line.ts";

const AT_ONCE = 1_000;

export const command = verb({
  description: "show the records in segment and snapshot files, decoding internal topics",
  takes: "FILE...",
  names: "files",
  isLocal: true,
  options: {
    "--as": {
      description: "how to decode the records (default: inferred from the directory name)",
      value: "KIND",
      among: storedKinds,
    },
  },
  gives: {
    offset: "record offset",
    time: { description: "timestamp in milliseconds", isWide: true },
    type: { description: "record type, for internal topics", isRare: true },
    key: { description: "key as text, JSON or base64", isRare: true },
    value: "value as text, JSON or base64",
    headers: { description: "header names and values", isRare: true },
  },
  details:
    "SCRAM salts and keys are masked. Damaged batches are skipped, and the exit code is then 3.",
  examples: [
    "dump records data/__consumer_offsets-3/00000000000000000000.log --format json",
    "dump records data/gofka-metadata-0/*.log",
  ],
  async run({ args, showNext, say }) {
    const kind = storedKinds.find((each) => each === args.text("--as"));
    let isWhole = true;
    let shown: NonNullable<ReturnType<typeof rowsOf>> = [];
    for (const path of args.words) {
      for (const { position, batch } of batchesIn(path)) {
        const rows = isCrcRight(batch) ? rowsOf(batch, kind ?? kindOfFile(path)) : undefined;
        if (rows === undefined) {
          isWhole = false;
          say(`${path}: the batch at byte ${position} is damaged`);
          continue;
        }
        // Buffer rows: most batches are small, and each printed part gets its own table header.
        shown = [...shown, ...rows];
        if (shown.length < AT_ONCE) continue;
        showNext(shown);
        shown = [];
      }
    }
    if (shown.length > 0) showNext(shown);
    return isWhole ? ExitCode.OK : ExitCode.UNHEALTHY;
  },
});

/** Returns undefined if the batch can't be decoded. */
function rowsOf(batch: Uint8Array, kind: StoredKind) {
  const rows = [];
  const reading = recordsOf(batch);
  for (;;) {
    const { done, value } = reading.next();
    if (done === true) return value.ok ? rows : undefined;
    const headers = value.headers.map((header) => ({
      name: header.key,
      value: header.value === null ? null : (textOf(header.value) ?? "(no text)"),
    }));
    const { offset, timestamp: time } = value;
    rows.push({ offset, time, ...readStored(value, kind, isControl(batch)), headers });
  }
}

// Turns every reset option of kafka-consumer-groups.sh into new offsets for a group.

import type { GroupOffsets } from "../../../../clients/node/src/admin/group-offsets.ts";
import type { WantedOffset } from "../../../../clients/node/src/admin/offsets.ts";
import { listOffsets } from "../../../../clients/node/src/admin/offsets.ts";
import type { AdminRequests, TopicPartition } from "../../../../clients/node/src/admin/requests.ts";
import { wallMs } from "../../../../protocol/src/base/timers.ts";
import * as plans from "../../../reports/reset-plan.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import type { Args } from "../../frame/given.ts";
import { integerOf } from "../../frame/given.ts";
import type { Options } from "../../frame/verb.ts";
import { csvLines } from "../input-file.ts";
import { durationOf, timeOf } from "../../frame/times.ts";

export const resetOptions = {
  "--to-earliest": { description: "reset to the earliest offset" },
  "--to-latest": { description: "reset to the end of the log" },
  "--to-offset": { description: "reset to this offset", value: "N" },
  "--to-datetime": {
    description: "reset to the first record at or after this time",
    value: "TIME",
  },
  "--by-duration": {
    description: "reset to this long ago, such as 90m or PT1H",
    value: "DURATION",
  },
  "--shift-by": { description: "move by N records; negative values move back", value: "N" },
  "--to-current": { description: "commit the current offset again" },
  "--from-file": {
    description:
      "reset to the offsets in a CSV file of [group,]topic,partition,offset; - for stdin",
    value: "FILE",
    names: "files",
  },
} as const satisfies Options;

type ResetTarget = plans.ResetTarget | { readonly file: string };

export function resetTargetOf(args: Pick<Args, "called" | "has" | "text">): ResetTarget {
  const names = Object.keys(resetOptions) as (keyof typeof resetOptions)[];
  const targets = names.filter((name) => args.has(name));
  const [target] = targets;
  if (target === undefined || targets.length > 1) {
    throw usageError(`${args.called} requires exactly one of ${names.join(", ")}`);
  }
  const value = args.text(target) ?? "";
  switch (target) {
    case "--to-earliest":
      return { at: "earliest" };
    case "--to-latest":
      return { at: "latest" };
    case "--to-offset":
      return { offset: integerOf(target, value) };
    case "--to-datetime":
      return { at: timeOf(target, value) };
    case "--by-duration":
      return { at: wallMs() - durationOf(target, value) };
    case "--shift-by":
      return { shift: integerOf(target, value, { min: -Number.MAX_SAFE_INTEGER }) };
    case "--to-current":
      return { shift: 0 };
    case "--from-file":
      return { file: value };
  }
}

export type PlannedOffset = plans.PlannedOffset & { readonly group: string };

export async function planReset(
  requests: AdminRequests,
  target: plans.ResetTarget,
  stored: GroupOffsets,
  partitions: readonly TopicPartition[],
): Promise<PlannedOffset[]> {
  const plan = await plans.planReset(lookupOf(requests), target, partitions, stored).catch(advise);
  return plan.map((each) => ({ group: stored.groupId, ...each }));
}

export function boundsOf(
  requests: AdminRequests,
  partitions: readonly TopicPartition[],
): Promise<plans.Bounds[]> {
  return plans.boundsOf(lookupOf(requests), partitions).catch(advise);
}

function lookupOf(requests: AdminRequests) {
  return { listOffsets: (wanted: readonly WantedOffset[]) => listOffsets(requests, wanted) };
}

const advice = {
  "no leader": "run 'gofka topics describe' to check",
  "nothing to shift": "use --to-earliest, --to-latest or --to-offset",
};

function advise(error: unknown): never {
  if (!(error instanceof plans.PlanError)) throw error;
  throw new CommandError(`${error.message}; ${advice[error.reason]}`);
}

export type FileOffset = TopicPartition & { readonly group: string; readonly offset: number };

const columns = ["group", "topic", "partition", "offset"];

/** Parses the output of Kafka's `--export`, or any CSV whose header names these columns. */
export function offsetsInFile(
  file: string,
  text: string,
  groups: readonly string[],
): readonly FileOffset[] {
  const lines = csvLines(file, text);
  const heads = lines[0]?.cells.map((cell) => cell.toLowerCase()) ?? [];
  const hasHeads = heads.includes("partition");
  const one = groups.length === 1 ? groups[0] : undefined;
  const rows = lines.slice(hasHeads ? 1 : 0);
  if (rows.length === 0) throw usageError(`${file} has no offsets`);
  return rows.map(({ number, cells }) => {
    const names = hasHeads ? heads : cells.length === 3 ? columns.slice(1) : columns;
    const cellOf = (name: string): string | undefined => cells[names.indexOf(name)];
    const group = cellOf("group") ?? one;
    const [topic, partition = "", offset = ""] = columns.slice(1).map(cellOf);
    // Some programs write integers as 3.0.
    const isNumber = /^\d{1,16}(?:\.0+)?$/;
    if (group === undefined || !topic || !isNumber.test(partition) || !isNumber.test(offset)) {
      const hasGroup = one === undefined || (names.includes("group") && cells.length > 3);
      const wanted = columns.slice(hasGroup ? 0 : 1).join();
      const odd = [partition, offset].find((cell) => cell !== "" && !isNumber.test(cell));
      const what =
        odd === undefined
          ? `"${cells.join().slice(0, 80)}"`
          : `"${odd.slice(0, 80)}" isn't an integer`;
      throw usageError(`${file}, line ${number} is not ${wanted}: ${what}`);
    }
    if (!groups.includes(group)) {
      throw usageError(
        `${file}, line ${number} is for group "${group}", which is not on the command line`,
      );
    }
    return { group, topic, partition: Number(partition), offset: Number(offset) };
  });
}

// `gofka topics trim`.

import { deleteRecords, listOffsets } from "../../../../clients/node/src/admin/offsets.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import type { Args } from "../../frame/given.ts";
import { verb } from "../../frame/verb.ts";
import { counted } from "../../../reports/text.ts";
import { choosePartitions } from "../choose.ts";
import { timeOf } from "../../frame/times.ts";

export const command = verb({
  description: "delete the oldest records of topics",
  takes: "TOPIC[:PARTITION,...]...",
  names: "topics",
  options: {
    "--before-offset": { description: "delete records before this offset", value: "N" },
    "--before-time": { description: "delete records older than this time", value: "TIME" },
    "--all": { description: "delete all current records" },
  },
  gives: {
    topic: "topic name",
    partition: "partition number",
    begin: "previous log start offset",
    trimmed: "number of offsets deleted",
    newBegin: "new log start offset",
    ...errorField,
  },
  changes: true,
  confirms: true,
  examples: [
    "topics trim orders --before-time 2026-01-31T00:00:00Z",
    "topics trim orders:0,3 --all",
  ],
  async run(call) {
    const { args, confirm } = call;
    const at = wantedOf(args);
    const requests = await call.requests();
    const topics = await describeTopics(requests, null);
    const partitions = choosePartitions(args.words, topics).map(({ topic, partition }) => ({
      topic,
      partition,
    }));
    const offsetsAt = async (when: "earliest" | "latest" | number) =>
      await listOffsets(
        requests,
        partitions.map((each) => ({ ...each, at: when })),
      );
    const [begins, ends, found] = await Promise.all([
      offsetsAt("earliest"),
      offsetsAt("latest"),
      "time" in at ? offsetsAt(at.time) : [],
    ]);
    const plans = partitions.map((each, i) => {
      const [begin, end] = [begins[i]!, ends[i]!];
      const error = begin.error ?? end.error;
      if (error !== null) throw new CommandError(error.message);
      // No offset for that time means that every record is older.
      const byTime = (found[i]?.offset ?? -1) < 0 ? end.offset : found[i]!.offset;
      const wanted = "offset" in at ? at.offset : byTime;
      const offset = Math.min(Math.max(wanted, begin.offset), end.offset);
      return { ...each, begin: begin.offset, offset };
    });
    const gone = plans.reduce((sum, { begin, offset }) => sum + offset - begin, 0);
    const within = plans.filter(({ begin, offset }) => offset > begin);
    if (within.length > 0) {
      await confirm(
        `This deletes ${counted(gone, "record")} from ${counted(within.length, "partition")}: ` +
          within
            .map(({ topic, partition, offset }) => `${topic}-${partition} before ${offset}`)
            .join(", "),
      );
    }
    const deleted = await deleteRecords(requests, within);
    const results = new Map(deleted.map((each) => [`${each.topic} ${each.partition}`, each]));
    return showChanges(
      call,
      plans.map(({ topic, partition, begin, offset }) => {
        const { error = null, lowWatermark = begin } = results.get(`${topic} ${partition}`) ?? {};
        const newBegin = error === null ? lowWatermark : begin;
        return {
          topic,
          partition,
          begin,
          trimmed: error === null ? offset - begin : 0,
          newBegin,
          error,
        };
      }),
    );
  },
});

function wantedOf(args: Args): { readonly offset: number } | { readonly time: number } {
  const offset = args.number("--before-offset");
  const time = args.text("--before-time");
  const isAll = args.has("--all");
  if ([offset !== undefined, time !== undefined, isAll].filter(Boolean).length !== 1) {
    throw usageError(
      `${args.called} requires exactly one of --before-offset N, --before-time TIME and --all`,
    );
  }
  if (time !== undefined) return { time: timeOf("--before-time", time) };
  return { offset: offset ?? Infinity };
}

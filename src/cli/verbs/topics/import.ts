// `gofka topics import`.

import type { ArchivedSegment } from "../../records/archive.ts";
import { checkSegment, openArchive, recordsIn } from "../../records/archive.ts";
import { verb } from "../../frame/verb.ts";
import type { MovedRecords } from "../../records/new-topic.ts";
import {
  aboutRetention,
  fillNewTopic,
  newTopicFields,
  newTopicOptions,
} from "../../records/new-topic.ts";

export const command = verb({
  description: "create a topic from the files of gofka topics export",
  takes: "FOLDER [TOPIC]",
  names: "files",
  changes: true,
  options: newTopicOptions,
  gives: newTopicFields,
  isOne: true,
  details: `The topic must not exist. It gets the exported topic's partition count and settings, and by default
its name. Records keep their keys, headers, timestamps and partitions, but get new offsets. All
files are verified before anything is written.
${aboutRetention}`,
  examples: ["topics import ./backup orders-restored"],
  async run(call) {
    const { args, show, progress } = call;
    const [folder = "", name] = args.words;
    const { topic: exported, segments } = openArchive(folder);
    for (const [at, segment] of segments.entries()) {
      progress(`verifying file ${at + 1} of ${segments.length}`);
      checkSegment(segment);
    }
    const parts = () => recordsOf(segments);
    const requests = await call.requests();
    show([await fillNewTopic(call, requests, name ?? exported.topic, exported, parts)]);
  },
});

function* recordsOf(segments: readonly ArchivedSegment[]): Generator<MovedRecords> {
  for (const segment of segments) {
    const { partition } = segment;
    for (const records of recordsIn(segment)) yield records.map((each) => ({ ...each, partition }));
  }
}

// Invocations of Apache's group tools. group-tools.ts runs each step against two brokers and
// compares the output.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Broker } from "../../bench/broker.ts";
import { server, tools } from "./apache-steps.ts";
import { scratch } from "./harness.ts";
import type { Step } from "./side-by-side.ts";

const topic = "group-topic";
/** This group has live members during the `whileRead` steps. */
export const liveGroup = "live";
export const liveTopic = topic;

/** Masks random ids, and column widths, which depend on them. */
const alike = (text: string): string =>
  text
    .replaceAll(/\b(consumer-[\w-]+?-1|console-consumer)-[0-9a-f-]{36}/g, "$1-ID")
    .replaceAll(/\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d+[Z+\d:-]*/g, "TIME")
    // Java prints these in hash order.
    .replaceAll(/(Valid (?:states|types) are:) .*/g, "$1 ...")
    .replaceAll(/[ \t]+/g, " ");

function groups(name: string, words: readonly string[], more: Partial<Step> = {}): Step {
  return {
    name: `ConsumerGroupCommand: ${name}`,
    main: `${tools}.consumer.group.ConsumerGroupCommand`,
    words: (broker) => [...server(broker), ...words],
    normalise: alike,
    anyOrder: true,
    ...more,
  };
}

function reset(name: string, words: readonly string[], more: Partial<Step> = {}): Step {
  const ofGroup = ["--reset-offsets", "--group", "g1"];
  const scope = words.some((word) => word.endsWith("-topics") || word === "--topic");
  const everywhere = scope || words.includes("--from-file") ? [] : ["--topic", topic];
  return groups(`reset-offsets ${name}`, [...ofGroup, ...everywhere, ...words], more);
}

const patient = ["--timeout-ms", "20000"];
const isHasty = (words: readonly string[]): boolean => words.includes("--timeout-ms");

function consoleConsumer(name: string, words: readonly string[], more: Partial<Step> = {}): Step {
  return {
    name: `ConsoleConsumer: ${name}`,
    main: `${tools}.consumer.ConsoleConsumer`,
    words: (broker) => [...server(broker), ...(isHasty(words) ? [] : patient), ...words],
    anyOrder: true,
    ...more,
  };
}

function listing(name: string, words: readonly string[], more: Partial<Step> = {}): Step {
  return {
    name: `GroupsCommand: ${name}`,
    main: `${tools}.GroupsCommand`,
    words: (broker) => [...server(broker), "--list", ...words],
    normalise: alike,
    anyOrder: true,
    ...more,
  };
}

const records = Array.from({ length: 30 }, (_, i) => `k${i}:value ${i}\n`).join("");

function plan(): string {
  const file = join(scratch, "plan.csv");
  writeFileSync(file, `${topic},0,3\n${topic},2,4\n`);
  return file;
}

const reading: readonly Step[] = [
  {
    name: "TopicCommand: create",
    main: `${tools}.TopicCommand`,
    words: (broker) => [...server(broker), "--create", "--topic", topic, "--partitions", "3"],
    expect: /Created topic/,
  },
  {
    name: "ConsoleProducer with keys",
    main: `${tools}.ConsoleProducer`,
    words: (broker: Broker) => [
      ...[...server(broker), "--topic", topic],
      ...["--reader-property", "parse.key=true", "--reader-property", "key.separator=:"],
    ],
    input: records,
  },
  groups("list with no groups", ["--list"]),
  consoleConsumer(
    "--group from the beginning",
    ["--topic", topic, "--group", "g1", "--from-beginning", "--max-messages", "30"],
    { expect: /value 29/ },
  ),
  consoleConsumer(
    "--group g1 again has nothing to read",
    ["--topic", topic, "--group", "g1", "--from-beginning", "--timeout-ms", "3000"],
    { expect: /Processed a total of 0/ },
  ),
  {
    name: "ConsumerPerformance",
    main: `${tools}.ConsumerPerformance`,
    words: (broker) => [
      ...[...server(broker), "--topic", topic, "--group", "perf", "--num-records", "30"],
      "--hide-header",
    ],
    // Keep only the record count: the other columns are times, sizes and rates.
    normalise: (text) => text.replaceAll(/^.*?, .*?, [\d.]+, [\d.]+, (\d+), .*$/gm, "read $1"),
    expect: /\b30\b/,
  },
];

const looking: readonly Step[] = [
  groups("list", ["--list"], { expect: /^g1$/m }),
  groups("list by state", ["--list", "--state"], { expect: /g1 +Empty/ }),
  groups("list Empty groups", ["--list", "--state", "Empty"], { expect: /g1/ }),
  groups("list Stable groups", ["--list", "--state", "Stable"]),
  groups("list by type", ["--list", "--type"], { expect: /g1 +Classic/ }),
  groups("list classic groups", ["--list", "--type", "classic"], { expect: /g1/ }),
  groups("list with an unknown state", ["--list", "--state", "Asleep"], { expect: /[Ss]tate/ }),
  groups("describe", ["--describe", "--group", "g1"], { expect: /group-topic/ }),
  groups("describe state", ["--describe", "--group", "g1", "--state"], { expect: /Empty/ }),
  groups("describe members", ["--describe", "--group", "g1", "--members"]),
  groups("describe all", ["--describe", "--all-groups"], { expect: /perf/ }),
  groups("describe a missing group", ["--describe", "--group", "absent"], {
    expect: /absent/,
  }),
  listing("all", [], { expect: /g1/ }),
  listing("consumers", ["--consumer"], { expect: /g1/ }),
  listing("classic", ["--group-type", "classic"], { expect: /perf/ }),
  listing("protocol", ["--protocol", "connect"]),
  listing("share", ["--share"]),
];

const resetting: readonly Step[] = [
  reset("to earliest, dry run", ["--to-earliest", "--dry-run"], { expect: / 0\b/ }),
  reset("to latest, dry run", ["--to-latest"], { expect: /group-topic/ }),
  reset("to current, dry run", ["--to-current", "--dry-run"]),
  reset("to an offset, dry run", ["--to-offset", "2", "--dry-run"], { expect: / 2\b/ }),
  reset("to an offset past the end, dry run", ["--to-offset", "1000", "--dry-run"]),
  reset("by a shift, dry run", ["--shift-by", "-3", "--dry-run"]),
  reset("by a shift past the start, dry run", ["--shift-by", "-1000", "--dry-run"]),
  reset("to a time, dry run", ["--to-datetime", "2020-01-01T00:00:00.000", "--dry-run"]),
  reset("by a duration, dry run", ["--by-duration", "PT1H", "--dry-run"]),
  reset("for one partition, dry run", ["--topic", `${topic}:1`, "--to-earliest", "--dry-run"]),
  reset("for all topics, dry run", ["--all-topics", "--to-earliest", "--dry-run"]),
  reset("exported", ["--to-offset", "1", "--export"], { expect: /group-topic/ }),
  reset("from a file, dry run", ["--from-file", plan(), "--dry-run"], { expect: /group-topic/ }),
  groups("describe: dry runs change nothing", ["--describe", "--group", "g1"]),
  reset("by a shift", ["--shift-by", "-3", "--execute"]),
  groups("describe the lag after the shift", ["--describe", "--group", "g1"], {
    expect: /group-topic/,
  }),
  reset("from a file", ["--from-file", plan(), "--execute"], { expect: / 3\b/ }),
  reset("to a time", ["--to-datetime", "2020-01-01T00:00:00.000", "--execute"]),
  consoleConsumer(
    "reads from the reset offsets",
    ["--topic", topic, "--group", "g1", "--max-messages", "30"],
    { expect: /value 29/ },
  ),
  groups("reset-offsets for a missing group", [
    ...["--reset-offsets", "--group", "new", "--topic", topic, "--to-earliest", "--execute"],
  ]),
  groups("describe the group that the reset created", ["--describe", "--group", "new"], {
    expect: /group-topic/,
  }),
  reset("for a missing topic", ["--topic", "absent", "--to-earliest", "--execute"]),
];

/** These steps run while two members of `live` are consuming. */
export const whileRead: readonly Step[] = [
  groups("list by state, with members", ["--list", "--state"], { expect: /live +Stable/ }),
  groups("describe, with members", ["--describe", "--group", liveGroup], {
    expect: /console-consumer/,
  }),
  groups("describe state, with members", ["--describe", "--group", liveGroup, "--state"], {
    expect: /Stable +.*2/,
  }),
  groups("describe members", ["--describe", "--group", liveGroup, "--members"], {
    expect: /console-consumer/,
  }),
  groups(
    "describe members, verbose",
    ["--describe", "--group", liveGroup, "--members", "--verbose"],
    { expect: /group-topic/ },
  ),
  groups(
    "reset-offsets of an active group",
    ["--reset-offsets", "--group", liveGroup, "--topic", topic, "--to-earliest", "--execute"],
    { expect: /Stable|inactive/ },
  ),
  groups(
    "delete-offsets of an active group",
    ["--delete-offsets", "--group", liveGroup, "--topic", topic],
    { expect: /GroupSubscribedToTopic|subscribed/ },
  ),
  groups("delete an active group", ["--delete", "--group", liveGroup], {
    expect: /GroupNotEmpty/,
  }),
];

const removing: readonly Step[] = [
  groups("delete-offsets", ["--delete-offsets", "--group", "g1", "--topic", `${topic}:0,1`], {
    expect: /Successful/,
  }),
  groups("describe the remaining offsets", ["--describe", "--group", "g1"], {
    expect: /group-topic/,
  }),
  groups("delete-offsets for a missing topic", [
    ...["--delete-offsets", "--group", "g1", "--topic", "absent"],
  ]),
  groups("delete-offsets for a missing group", [
    ...["--delete-offsets", "--group", "absent", "--topic", topic],
  ]),
  groups("delete", ["--delete", "--group", "g1"], { expect: /g1/ }),
  groups("delete again", ["--delete", "--group", "g1"], { expect: /g1/ }),
  groups("delete all", ["--delete", "--all-groups"], { expect: /perf/ }),
  groups("list after deleting", ["--list"]),
];

/** Order matters: later steps use what earlier steps created. */
export const beforeRead: readonly Step[] = [...reading, ...looking, ...resetting];
export const afterRead: readonly Step[] = removing;

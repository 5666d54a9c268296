// Command lines that cover every form of each option of `gofka start`, `cluster` and `wire`, and a
// loader for a version's parsers.

import { join } from "node:path";
import type * as Start from "../../src/cli/arguments.ts";
import type * as Cluster from "../../src/cli/cluster/arguments.ts";
import type * as Wire from "../../src/cli/wire/arguments.ts";

type Words = readonly string[];

const start: readonly Words[] = [
  [],
  ["server.properties"],
  ["--port", "0"],
  ["--port=9093"],
  ["--data-dir", "data"],
  ["--data-dir=data"],
  ["--hosts", "0"],
  ["--hosts=3"],
  ["--set", "num.partitions=5"],
  ["--set=num.partitions=5"],
  ["--set", "num.partitions=5", "--set", "log.dirs = a,b", "--set", "broker.rack="],
  ["--until-stdin-closes"],
  ["server.properties", "--port", "1", "--data-dir", "d", "--hosts", "2", "--set", "a=b=c"],
  ["--until-stdin-closes", "--hosts", "256", "server.properties"],
  ["--workers", "3"],
  ["--override", "num.partitions=5"],
  ["--log-level", "warn"],
  ["--env-settings", "--check"],
  ["--check=all"],
];

const cluster: readonly Words[] = [
  ["start"],
  ["start", "2"],
  ["start", "--dir", "there", "--nodes", "5", "--port", "0", "--hosts", "2"],
  ["start", "--dir=there", "--nodes=1", "--port=9092", "--hosts=0", "--set=a=b"],
  ["start", "--set", "num.partitions=5", "--set", "a=b"],
  ["start", "--workers", "2"],
  ...["stop", "kill", "pause", "resume", "status"].flatMap((command) => [
    [command],
    [command, "1"],
    [command, "--dir", "there"],
    [command, "--dir=there", "5"],
  ]),
];

const wire: readonly Words[] = [
  ["decode"],
  ["decode", "--message", "FetchRequest", "--version", "4", "--hex"],
  ["decode", "--message=FetchRequest", "--version=4", "--base64", "--compact", "--unknown-tags"],
  ["encode"],
  ["encode", "--message", "FetchRequest", "--version", "4", "--base64"],
  ["encode", "--hex"],
  ["frame"],
  ["frame", "--api", "Fetch", "--version", "4", "--records", "--compact", "--hex"],
  ["frame", "--key", "1", "--version=4", "--base64"],
  ["verify"],
];

/** Each version accepts only some of these. */
export const cases: readonly Words[] = [
  [],
  ["--help"],
  ["-h"],
  ["--version"],
  ["start", "--help"],
  ...start.map((words) => ["start", ...words]),
  ...cluster.map((words) => ["cluster", ...words]),
  ...wire.map((words) => ["wire", ...words]),
  ["wire", "--help"],
];

/** `root` is that version's checkout. */
export async function parsersOf(root: string): Promise<(words: Words) => unknown> {
  const load = async (file: string): Promise<unknown> => await import(join(root, "src/cli", file));
  const node = (await load("arguments.ts")) as typeof Start;
  const nodes = (await load("cluster/arguments.ts")) as typeof Cluster;
  const bytes = (await load("wire/arguments.ts")) as typeof Wire;
  return (words) => {
    const [command, ...rest] = words;
    if (command === "cluster") return nodes.parseClusterArguments(rest);
    return command === "wire" ? bytes.parseWireArguments(rest) : node.parseArguments(words);
  };
}

// Parses the arguments of the `gofka cluster` commands that manage local node processes.

import type { OptionKinds } from "../options.ts";
import { notOneOf, parseInteger, parsePair, readWords, WORKERS_MAX } from "../options.ts";
import { NODES_MAX } from "./plan.ts";

export const clusterCommands = [
  "start",
  "stop",
  "kill",
  "pause",
  "resume",
  "replicate",
  "status",
] as const;
export type ClusterCommand = (typeof clusterCommands)[number];

export type ClusterArguments = {
  readonly command: ClusterCommand;
  /** Node to act on. Null means all nodes. */
  readonly nodeId: number | null;
  /** Target replica count for `replicate`. */
  readonly replicas: number | null;
  readonly folder: string;
  readonly nodes: number | null;
  /** First client port. Null means the default, and 0 means any free ports. */
  readonly port: number | null;
  readonly workers: number | null;
  readonly settings: Readonly<Record<string, string>>;
};

export const clusterUsage = `Usage: gofka cluster start|stop|kill|pause|resume|status [N] [options]
       gofka cluster replicate COUNT [options]

Runs a cluster of 1 to ${NODES_MAX} nodes on this machine, each a process of its own that outlives the
shell. N is the id of a node; without it the command is for all of them.

  start     starts the nodes that are stopped; the first time, without N, it creates the cluster
  stop      ends nodes in order: requests under way are answered, another node takes over
  kill      ends nodes at once, as a crash does (SIGKILL)
  pause     halts nodes (SIGSTOP): their processes stay and answer nothing
  resume    lets paused nodes go on (SIGCONT)
  status    shows which node leads the metadata and since when, how far the others lag, which
            brokers are fenced, who leads the partitions and which of them lack a replica
  replicate gives every partition COUNT replicas, those of internal topics too, and waits until they
            are in sync; it takes none away

  --dir DIR         ports, data and logs of the cluster are kept here  (default ./gofka-cluster)

The first start also takes:
  --nodes COUNT     how many                                    (default 3)
  --port N          node 1 serves clients at port N, node 2 at N+1, ...; their controllers
                    listen at N+10, N+11, ...; 0 takes free ports (default 9092)
  --workers N       worker threads of each node; 0: all on one      (default 0)
                    --hosts is its older name
  --set KEY=VALUE   any setting of server.properties, for every node

The exit code is 0 when all is done, and 1 with a line that says why not. That of status is 3 when a
node does not run, no node leads the metadata, or a partition lacks a replica.
`;

export const DEFAULT_FOLDER = "./gofka-cluster";
/** Leaves room for the ports of all nodes. */
const PORT_MAX = 65_535 - 20;

type Draft = { -readonly [K in keyof ClusterArguments]: ClusterArguments[K] };

const anywhere: OptionKinds = { "--dir": "value" };
const options: OptionKinds = {
  ...anywhere,
  "--nodes": "value",
  "--port": "value",
  "--workers": "value",
  "--set": "value",
};

export function clusterOptionsOf(command: string): OptionKinds {
  return command === "start" ? options : anywhere;
}

export function parseClusterArguments(words: readonly string[]): ClusterArguments | string {
  const [command, ...rest] = words;
  const known = clusterCommands.find((each) => each === command);
  if (known === undefined) {
    return notOneOf("the command", clusterCommands, command ?? "");
  }
  const draft: Draft = {
    command: known,
    nodeId: null,
    replicas: null,
    folder: DEFAULT_FOLDER,
    nodes: null,
    port: null,
    workers: null,
    settings: {},
  };
  const read = readWords(rest, options, "gofka cluster --help");
  if (typeof read === "string") return read;
  for (const { name, value } of read) {
    const problem =
      name === null ? takeArgument(draft, value) : takeOption(draft, name, value ?? "");
    if (problem !== undefined) return problem;
  }
  if (known === "replicate" && draft.replicas === null) {
    return "missing argument COUNT; usage: gofka cluster replicate COUNT";
  }
  return draft;
}

const ranges = {
  nodeId: { min: 1, max: NODES_MAX },
  replicas: { min: 1, max: NODES_MAX },
  nodes: { min: 1, max: NODES_MAX },
  port: { max: PORT_MAX },
  workers: { max: WORKERS_MAX },
} as const;

// Each of the following functions stores a value in the draft, or returns an error message.

function takeArgument(draft: Draft, word: string): string | undefined {
  const isCount = draft.command === "replicate";
  const field = isCount ? "replicas" : "nodeId";
  if (draft[field] !== null) {
    return `unexpected argument "${word}"; usage: gofka cluster ${draft.command} ${isCount ? "COUNT" : "[N]"}`;
  }
  return takeInteger(draft, field, isCount ? "COUNT" : "the node ID", word);
}

function takeOption(draft: Draft, name: string, value: string): string | undefined {
  if (name === "--dir") {
    draft.folder = value;
    return value === "" ? "--dir must not be empty" : undefined;
  }
  if (draft.command !== "start") return `${name} only applies to gofka cluster start`;
  if (name === "--nodes") return takeInteger(draft, "nodes", name, value);
  if (name === "--port") return takeInteger(draft, "port", name, value);
  if (name === "--workers") return takeInteger(draft, "workers", name, value);
  const setting = parsePair(name, value);
  if (typeof setting === "string") return setting;
  draft.settings = { ...draft.settings, [setting[0]]: setting[1] };
  return undefined;
}

function takeInteger(
  draft: Draft,
  field: keyof typeof ranges,
  name: string,
  text: string,
): string | undefined {
  const number = parseInteger(name, text, ranges[field]);
  if (typeof number === "string") return number;
  draft[field] = number;
  return undefined;
}

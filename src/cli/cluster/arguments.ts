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

Run a local cluster of 1 to ${NODES_MAX} nodes. Each node is a background process that outlives the shell.
N is a node ID. Without it, the command applies to all nodes.

Commands:
  start      start stopped nodes; the first start creates the cluster
  stop       stop nodes gracefully: finish requests and hand over leadership
  kill       kill nodes immediately, simulating a crash (SIGKILL)
  pause      freeze nodes, so they stop responding (SIGSTOP)
  resume     resume paused nodes (SIGCONT)
  status     show the quorum leader, each node's state and lag, and under-replicated partitions
  replicate  raise every partition, including internal ones, to COUNT replicas and wait until
             they are in sync; never removes replicas

Options:
  --dir DIR        directory for the cluster's data and logs (default ./gofka-cluster)

Options for the first start:
  --nodes COUNT    number of nodes (default 3)
  --port N         first client port: nodes use N, N+1, ..., and their controllers use
                   N+10, N+11, ...; 0 picks free ports (default 9092)
  --workers N      worker threads per node; 0 runs single-threaded (default 0; alias: --hosts)
  --set KEY=VALUE  set a server.properties setting on every node (repeatable)

Exit codes: 0 on success, 1 on error. status exits with 3 if a node isn't running, the quorum has
no leader, or a partition is under-replicated.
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

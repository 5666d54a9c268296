// Parses the arguments of `gofka start`, `gofka --help` and `gofka --version`.

import type { OptionKinds, ReadWord, ShownLogLevel } from "./options.ts";
import {
  logLevels,
  notOneOf,
  parseInteger,
  parsePair,
  PORT_MAX,
  readWords,
  wantsHelp,
  WORKERS_MAX,
} from "./options.ts";

export type StartArguments = {
  readonly command: "start";
  readonly propertiesFile: string | null;
  readonly port: number | null;
  readonly dataDirectory: string | null;
  readonly workers: number | null;
  /** In command-line order. Later values win. */
  readonly settings: readonly (readonly [key: string, value: string])[];
  /** Whether variables like KAFKA_NUM_PARTITIONS are read as settings. */
  readonly readsEnvironment: boolean;
  /** Lowest level that is logged. */
  readonly logLevel: ShownLogLevel;
  /** Stop the node when stdin closes, which happens when the parent process exits. */
  readonly untilStdinCloses: boolean;
  /** Show the settings instead of starting; `all` includes defaults. Null starts the node. */
  readonly check: "set" | "all" | null;
};

export type Arguments =
  | StartArguments
  | { readonly command: "help" }
  | { readonly command: "version" }
  | { readonly command: "invalid"; readonly problem: string };

export const usage = `Usage: gofka start [server.properties] [options]

Starts one node and serves Kafka clients until it is told to stop (Ctrl-C or SIGTERM).

  --port N          listen on this port; 0 takes a free one       (default 9092)
  --data-dir DIR    keep the data here                            (default ./gofka-data)
  --workers N       worker threads; 0 runs all on the main one    (default: cores - 1, at least 1)
                    --hosts is its older name
  --set KEY=VALUE   any setting of server.properties; may be given many times;
                    --override is the same, as Kafka calls it
  --log-level LEVEL  trace, debug, info, warn, error, fatal, silent  (default info)
  --env-settings    also take settings from the environment, as images of Kafka do:
                    KAFKA_NUM_PARTITIONS=5 is num.partitions=5
  --check           start nothing: show the settings and where each comes from, where the node
                    would listen and keep its data, and what is wrong; --check=all: defaults too
  --until-stdin-closes   end also when stdin does, as it does when the parent process ends
  -h, --help        this page
  --version         the version

A later value replaces an earlier one: the file comes first, then the environment, then the options
in their order.

gofka secure makes certificates, a user and settings: gofka secure --help
gofka cluster runs several nodes on this machine: gofka cluster --help
gofka wire turns bytes of Kafka's protocol into JSON and back: gofka wire --help
`;

export function parseArguments(words: readonly string[]): Arguments {
  const [command, ...rest] = words;
  if (wantsHelp(words)) return { command: "help" };
  if (words.includes("--version")) return { command: "version" };
  if (command === undefined || command === "help") return { command: "help" };
  if (command === "version" || command === "-v") return { command: "version" };
  if (command === "start") return parseStart(rest);
  const known = "the commands are gofka start, gofka secure, gofka cluster and gofka wire";
  const isForStart = command.startsWith("-") || command.endsWith(".properties");
  const hint = isForStart ? `did you mean gofka start ${command}?` : known;
  return invalid(`there is no command "${command}"; ${hint}`);
}

export const startOptions: OptionKinds = {
  "--port": "value",
  "--data-dir": "value",
  "--workers": "value",
  "--set": "value",
  // The name that kafka-server-start.sh uses.
  "--override": "value",
  "--log-level": "value",
  "--env-settings": "flag",
  "--check": "either",
  "--until-stdin-closes": "flag",
};

function parseStart(words: readonly string[]): Arguments {
  const read = readWords(words, startOptions, "gofka start --help");
  if (typeof read === "string") return invalid(read);
  let start: StartArguments = {
    command: "start",
    propertiesFile: null,
    port: null,
    dataDirectory: null,
    workers: null,
    settings: [],
    readsEnvironment: false,
    logLevel: "info",
    untilStdinCloses: false,
    check: null,
  };
  for (const word of read) {
    const next = withWord(start, word);
    if (typeof next === "string") return invalid(next);
    start = next;
  }
  return start;
}

/** Applies one more argument, or returns an error message. */
function withWord(start: StartArguments, { name, value }: ReadWord): StartArguments | string {
  if (name === null) {
    if (start.propertiesFile !== null)
      return `gofka start takes one settings file, and "${value}" is a second one`;
    return value === ""
      ? "the path of the settings file is empty: give one, or leave it out"
      : { ...start, propertiesFile: value };
  }
  if (name === "--check") {
    if (value !== null && value !== "all") return `--check takes no value, or =all, not "${value}"`;
    return { ...start, check: value === null ? "set" : "all" };
  }
  if (name === "--env-settings") return { ...start, readsEnvironment: true };
  return value === null ? { ...start, untilStdinCloses: true } : withValue(start, name, value);
}

function withValue(start: StartArguments, name: string, value: string): StartArguments | string {
  switch (name) {
    case "--port": {
      const port = parseInteger(name, value, { max: PORT_MAX });
      return typeof port === "string" ? port : { ...start, port };
    }
    case "--workers": {
      const workers = parseInteger(name, value, { max: WORKERS_MAX });
      return typeof workers === "string" ? workers : { ...start, workers };
    }
    case "--log-level": {
      const logLevel = logLevels.find((level) => level === value);
      if (logLevel !== undefined) return { ...start, logLevel };
      return notOneOf(name, logLevels, value);
    }
    case "--data-dir":
      return value === ""
        ? "--data-dir needs the path of a directory"
        : { ...start, dataDirectory: value };
    default: {
      const setting = parsePair("--set", value);
      if (typeof setting === "string") return setting;
      return { ...start, settings: [...start.settings, setting] };
    }
  }
}

function invalid(problem: string): Arguments {
  return { command: "invalid", problem };
}

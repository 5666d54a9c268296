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

Start a node and serve Kafka clients until Ctrl-C or SIGTERM.

Options:
  --port N              port to listen on; 0 picks a free port (default 9092)
  --data-dir DIR        data directory (default ./gofka-data)
  --workers N           number of worker threads; 0 runs everything on the main thread
                        (default: cores - 1, at least 1; alias: --hosts)
  --set KEY=VALUE       set a server.properties setting (repeatable; alias: --override)
  --log-level LEVEL     trace, debug, info, warn, error, fatal or silent (default info)
  --env-settings        also read settings from the environment, like Kafka's Docker images:
                        KAFKA_NUM_PARTITIONS=5 sets num.partitions=5
  --check               validate the configuration without starting, and show each setting
                        with its source; --check=all includes defaults
  --until-stdin-closes  stop when stdin closes, for example when the parent process exits
  -h, --help            show this help
  --version             show the version

Options override the environment, which overrides the file. Later options override earlier ones.

See also:
  gofka secure --help   create certificates, an admin user and secure settings
  gofka cluster --help  run several nodes on this machine
  gofka wire --help     convert Kafka protocol messages to and from JSON
`;

export function parseArguments(words: readonly string[]): Arguments {
  const [command, ...rest] = words;
  if (wantsHelp(words)) return { command: "help" };
  if (words.includes("--version")) return { command: "version" };
  if (command === undefined || command === "help") return { command: "help" };
  if (command === "version" || command === "-v") return { command: "version" };
  if (command === "start") return parseStart(rest);
  const known = "run 'gofka --help' for a list of commands";
  const isForStart = command.startsWith("-") || command.endsWith(".properties");
  const hint = isForStart ? `did you mean gofka start ${command}?` : known;
  return invalid(`unknown command "${command}"; ${hint}`);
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
      return `unexpected argument "${value}"; gofka start accepts only one settings file`;
    return value === ""
      ? "the settings file path must not be empty"
      : { ...start, propertiesFile: value };
  }
  if (name === "--check") {
    if (value !== null && value !== "all") return `--check accepts only =all, got "${value}"`;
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
      return value === "" ? "--data-dir must not be empty" : { ...start, dataDirectory: value };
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

// The simulator's flags and help text, and the helpers that the single-node and cluster commands share.

export const flagDefinitions = {
  seed: { type: "string" },
  seeds: { type: "string" },
  from: { type: "string" },
  minutes: { type: "string" },
  zoo: { type: "boolean" },
  transactions: { type: "boolean" },
  streams: { type: "boolean" },
  disks: { type: "boolean" },
  cluster: { type: "boolean" },
  days: { type: "string" },
  bug: { type: "string" },
  resume: { type: "string" },
  scenario: { type: "string" },
  shrink: { type: "string" },
  verbose: { type: "boolean" },
  "keep-going": { type: "boolean" },
  help: { type: "boolean", short: "h" },
} as const;

type FlagName = keyof typeof flagDefinitions;

export type Flags = {
  readonly [Name in FlagName]?:
    | ((typeof flagDefinitions)[Name]["type"] extends "string" ? string : boolean)
    | undefined;
};

export type CommandPorts = {
  /** The command as the user types it: `gofka-sim` or `npm run sim --`. */
  readonly command: string;
  readonly nowMs: () => number;
  /** CPU time of this process, which is less than elapsed time on a busy machine. */
  readonly cpuMs: () => number;
  readonly print: (line: string) => void;
  /** Returns undefined if the file doesn't exist. */
  readonly read: (path: string) => string | undefined;
  readonly write: (path: string, text: string) => void;
};

/** A mistake on the command line. It's printed as one line, with exit code 2. */
export class UsageError extends Error {}

export function helpText(command: string): string {
  return `Usage: ${command} [flags]

Runs Gofka in a deterministic simulation, injects faults, and checks its guarantees.
The same seed always gives the same run.

Seeds:
  --seed N         Run one seed
  --seeds N        Run N seeds (default: 100)
  --from N         First seed (default: 1)
  --minutes N      Stop starting new seeds after N minutes
  --keep-going     Continue after a seed breaks an invariant
  --verbose        Print the trace of --seed, or one line for each of --seeds

Worlds (default: one node):
  --cluster        Simulate one to five nodes
  --transactions   Run transactions in every world

Planted bugs:
  --zoo            Find the first seed that detects each planted bug
  --bug NAME       Plant this bug (with --seed, --zoo or --scenario)

With --cluster:
  --disks          Lose, fill, hang and fail disks
  --streams        Run a streams application
  --days N         Run one cluster for N virtual days
  --resume FILE    Save the progress of --seeds to FILE, and continue from it
  --shrink FILE    If --seed fails, save a minimal scenario to FILE
  --scenario FILE  Replay a saved scenario

Examples:
  ${command} --seeds 20
  ${command} --cluster --seed 7 --verbose

Exits with 1 if an invariant breaks or --zoo misses a bug, and with 2 on a usage error.`;
}

export function numberOf(
  flags: Flags,
  name: "seed" | "seeds" | "from" | "minutes" | "days",
  fallback: number,
): number {
  const text = flags[name];
  if (text === undefined) return fallback;
  const parsed = Number(text);
  if (Number.isFinite(parsed) && parsed >= 0) return parsed;
  throw new UsageError(`--${name} must be a number of at least 0, not "${text}"`);
}

export type SeedRange = {
  readonly from: number;
  readonly seeds: number;
  readonly minutes: number;
};

/** With `--minutes` and no `--seeds`, only the time limits the run. */
export function seedRangeOf(flags: Flags): SeedRange {
  return {
    from: numberOf(flags, "from", 1),
    seeds: numberOf(flags, "seeds", flags.minutes === undefined ? 100 : 1e9),
    minutes: numberOf(flags, "minutes", Infinity),
  };
}

export function bugNamed<Bug extends { readonly name: string }>(
  bugs: readonly Bug[],
  name: string | undefined,
): Bug | undefined {
  const bug = bugs.find((each) => each.name === name);
  if (name === undefined || bug !== undefined) return bug;
  const names = bugs.map((each) => each.name).join(", ");
  throw new UsageError(`unknown planted bug "${name}"; choose one of ${names}`);
}

/** Returns the command that reproduces a failure. It repeats every flag that shapes the world. */
export function rerunHint(command: string, flags: Flags, seed: number): string {
  const worldFlags = ["cluster", "transactions", "streams", "disks"] as const;
  const args = worldFlags.filter((name) => flags[name] === true).map((name) => `--${name}`);
  const isReplay = flags.cluster === true && flags.scenario !== undefined;
  args.push(isReplay ? `--scenario ${flags.scenario}` : `--seed ${seed}`);
  // A run of many seeds doesn't plant the bug.
  const isPlanted = flags.bug !== undefined && (isReplay || flags.seed !== undefined);
  if (isPlanted) args.push(`--bug ${flags.bug}`);
  return `  run it again: ${command} ${args.join(" ")} --verbose`;
}

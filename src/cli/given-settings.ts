// Merges and validates a node's settings from a file, the environment, `--set` or `Gofka.start`.
// Later sources win. Each value keeps its origin, so an error can name the line.

import type { BrokerSettings } from "../config/broker-config.ts";
import { resolveBrokerSettings } from "../config/broker-config.ts";
import { brokerDefinitionOf } from "../config/known-keys.ts";
import { slipIn, visible } from "../config/value-slips.ts";
import { configProviders, holdsVariable } from "./config-providers.ts";
import type { Overrides } from "./overrides.ts";
import { withOverrides } from "./overrides.ts";

export type GivenSetting = {
  readonly key: string;
  readonly value: string;
  /** The value as written in a file, with its escapes. */
  readonly rawValue?: string;
  /** Origin for messages: `server.properties: line 7`, `KAFKA_NUM_PARTITIONS`, `--set`. */
  readonly from: string;
  /** Whether errors are prefixed with `from`. */
  readonly isNamed: boolean;
};

/** If `value` had variables replaced, `written` is the original text. */
export type HeldSetting = GivenSetting & { readonly written?: string };

export type Gathered = {
  readonly held: ReadonlyMap<string, HeldSetting>;
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
};

export type ResolvedSettings =
  | { readonly settings: BrokerSettings; readonly warnings: readonly string[] }
  | { readonly problems: readonly string[] };

/** Synonyms. If several are set, the first one wins. */
const families: readonly (readonly string[])[] = [
  ["log.dirs", "log.dir"],
  ["node.id", "broker.id"],
  ["log.retention.ms", "log.retention.minutes", "log.retention.hours"],
  ["log.roll.ms", "log.roll.hours"],
  ["log.roll.jitter.ms", "log.roll.jitter.hours"],
];

type Environment = Readonly<Record<string, string | undefined>>;

/** Merges the layers. A later layer overrides an earlier one, even through a synonym. */
export function gather(
  layers: readonly (readonly GivenSetting[])[],
  environment: Environment,
): Gathered {
  const held = new Map<string, HeldSetting>();
  const warnings: string[] = [];
  for (const layer of layers) {
    const own = new Map(layer.map((each) => [each.key, each]));
    for (const family of families) {
      const [first, ...others] = family.filter((key) => own.has(key));
      if (first === undefined) continue;
      for (const key of family) held.delete(key);
      // A conflict between node.id and broker.id is rejected elsewhere.
      if (first === "node.id") continue;
      for (const key of others) warnings.push(`${key} has no effect: ${first} is set as well`);
    }
    for (const [key, each] of own) held.set(key, each);
  }
  const problems = [...replaceVariables(held, environment)];
  for (const { key, value, rawValue } of held.values()) {
    const slip = slipIn(key, value, rawValue);
    if (slip !== undefined) problems.push(slip);
  }
  return { held, problems, warnings };
}

/** Replaces config provider variables in place. Returns the errors. */
function replaceVariables(held: Map<string, HeldSetting>, environment: Environment): string[] {
  const texts = new Map([...held].map(([key, { value }]) => [key, value]));
  const isOn = (texts.get("config.providers") ?? "").trim() !== "";
  const providers = configProviders(texts, environment);
  if ("problems" in providers) return [...providers.problems];
  const problems: string[] = [];
  for (const [key, setting] of held) {
    if (key.startsWith("config.providers") || !holdsVariable(setting.value)) continue;
    // Without providers, a password may contain `${...}` unless that is the whole value.
    const isSecret = brokerDefinitionOf(key)?.type === "password";
    if (!isOn && isSecret && !/^\$\{(?:env|file|directory):[^}]*\}$/.test(setting.value)) continue;
    const found = providers.resolve(setting.value);
    if ("problem" in found) problems.push(`${key}: ${found.problem}`);
    else held.set(key, { ...setting, value: found.value, written: setting.value });
  }
  return problems;
}

/** Returns the typed settings, or one line per error with its origin. */
export function resolveSettings(
  { held, problems, warnings }: Gathered,
  overrides: Overrides,
): ResolvedSettings {
  const told = (lines: readonly string[]): string[] => lines.map((line) => toldOf(line, held));
  const properties = Object.fromEntries([...held].map(([key, { value }]) => [key, value]));
  const resolved = resolveBrokerSettings(withOverrides(properties, overrides));
  const others = "problems" in resolved ? resolved.problems : [];
  if (problems.length > 0) {
    // Report each bad value once, and drop errors that only follow from it.
    const wrong = new Set(problems.map((line) => settingIn(line, held)));
    const single = others.filter((line) =>
      /^(?:unknown configuration|Invalid value|Configuration) /.test(line),
    );
    const further = single.filter((line) => !wrong.has(settingIn(line, held)));
    return { problems: told([...problems, ...further]) };
  }
  if ("problems" in resolved) return { problems: told(others) };
  return { settings: resolved.settings, warnings: told([...warnings, ...resolved.warnings]) };
}

type Held = ReadonlyMap<string, HeldSetting>;

/** Returns the first setting that a message mentions. */
function settingIn(line: string, held: Held): HeldSetting | undefined {
  const words = line.replace(/^Invalid value .* for configuration /s, "").split(/[\s:;,?']+/);
  return words.map((word) => held.get(word)).find((each) => each !== undefined);
}

/** Prefixes a message with its origin and removes provider values, which may be secrets. */
function toldOf(line: string, held: Held): string {
  const setting = settingIn(line, held);
  if (setting === undefined) return visible(line);
  const { from, isNamed, value, written } = setting;
  const safe = written === undefined ? line : withoutSecret(line, value, written);
  return visible(isNamed ? `${from}: ${safe}` : safe);
}

/** A message may quote a single element of a list, so each element is replaced too. */
function withoutSecret(line: string, value: string, written: string): string {
  const secrets = [value, ...value.split(",")].map((each) => each.trim());
  return secrets
    .filter((secret) => secret !== "")
    .reduce((left, secret) => {
      return left.replaceAll(secret, (_, at: number) => {
        const around = `${left.charAt(at - 1)} ${left.charAt(at + secret.length)}`;
        return /[\w.] | \w/.test(around) ? secret : written;
      });
    }, line);
}

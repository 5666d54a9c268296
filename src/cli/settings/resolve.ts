// Merges and validates a node's settings from a file, the environment, `--set` or `Gofka.start`.
// Later sources win. Each value keeps its origin, so an error can name the line.

import type { BrokerSettings } from "../../config/broker-config.ts";
import { resolveBrokerSettings } from "../../config/broker-config.ts";
import { brokerDefinitionOf } from "../../config/known-keys.ts";
import { slipIn, visible } from "../../config/value-slips.ts";
import { configProviders, holdsVariable } from "./config-providers.ts";

export type SettingEntry = {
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
export type EffectiveSetting = SettingEntry & { readonly written?: string };

export type Gathered = {
  readonly effective: ReadonlyMap<string, EffectiveSetting>;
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
  layers: readonly (readonly SettingEntry[])[],
  environment: Environment,
): Gathered {
  const effective = new Map<string, EffectiveSetting>();
  const warnings: string[] = [];
  for (const layer of layers) {
    const own = new Map(layer.map((each) => [each.key, each]));
    for (const family of families) {
      const [first, ...others] = family.filter((key) => own.has(key));
      if (first === undefined) continue;
      for (const key of family) effective.delete(key);
      // A conflict between node.id and broker.id is rejected elsewhere.
      if (first === "node.id") continue;
      for (const key of others) warnings.push(`${key} has no effect because ${first} is also set`);
    }
    for (const [key, each] of own) effective.set(key, each);
  }
  const problems = [...replaceVariables(effective, environment)];
  for (const { key, value, rawValue } of effective.values()) {
    const slip = slipIn(key, value, rawValue);
    if (slip !== undefined) problems.push(slip);
  }
  return { effective, problems, warnings };
}

/** Replaces config provider variables in place. Returns the errors. */
function replaceVariables(
  effective: Map<string, EffectiveSetting>,
  environment: Environment,
): string[] {
  const texts = new Map([...effective].map(([key, { value }]) => [key, value]));
  const isOn = (texts.get("config.providers") ?? "").trim() !== "";
  const providers = configProviders(texts, environment);
  if ("problems" in providers) return [...providers.problems];
  const problems: string[] = [];
  for (const [key, setting] of effective) {
    if (key.startsWith("config.providers") || !holdsVariable(setting.value)) continue;
    // Without providers, a password may contain `${...}` unless that is the whole value.
    const isSecret = brokerDefinitionOf(key)?.type === "password";
    if (!isOn && isSecret && !/^\$\{(?:env|file|directory):[^}]*\}$/.test(setting.value)) continue;
    const found = providers.resolve(setting.value);
    if ("problem" in found) problems.push(`${key}: ${found.problem}`);
    else effective.set(key, { ...setting, value: found.value, written: setting.value });
  }
  return problems;
}

/** Returns the typed settings, or one line per error with its origin. */
export function resolveSettings(
  { effective, problems, warnings }: Gathered,
  overrides: Overrides,
): ResolvedSettings {
  const located = (lines: readonly string[]): string[] =>
    lines.map((line) => withOrigin(line, effective));
  const properties = Object.fromEntries([...effective].map(([key, { value }]) => [key, value]));
  const resolved = resolveBrokerSettings(withOverrides(properties, overrides));
  const others = "problems" in resolved ? resolved.problems : [];
  if (problems.length > 0) {
    // Report each bad value once, and drop errors that only follow from it.
    const wrong = new Set(problems.map((line) => settingIn(line, effective)));
    const single = others.filter((line) =>
      /^(?:unknown configuration|Invalid value|Configuration) /.test(line),
    );
    const further = single.filter((line) => !wrong.has(settingIn(line, effective)));
    return { problems: located([...problems, ...further]) };
  }
  if ("problems" in resolved) return { problems: located(others) };
  return { settings: resolved.settings, warnings: located([...warnings, ...resolved.warnings]) };
}

type EffectiveSettings = ReadonlyMap<string, EffectiveSetting>;

/** Returns the first setting that a message mentions. */
function settingIn(line: string, effective: EffectiveSettings): EffectiveSetting | undefined {
  const words = line.replace(/^Invalid value .* for configuration /s, "").split(/[\s:;,?']+/);
  return words.map((word) => effective.get(word)).find((each) => each !== undefined);
}

/** Prefixes a message with its origin and removes provider values, which may be secrets. */
function withOrigin(line: string, effective: EffectiveSettings): string {
  const setting = settingIn(line, effective);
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

// ---------------------------------------------------------------- --port and --data-dir

type Overrides = { readonly port: number | null; readonly dataDirectory: string | null };

type Properties = Readonly<Record<string, string>>;

const DEFAULT_LISTENER = "PLAINTEXT://127.0.0.1:9092";

export function withOverrides(
  properties: Properties,
  { port, dataDirectory }: Overrides,
): Properties {
  const changed: Record<string, string> = { ...properties };
  if (dataDirectory !== null) {
    delete changed["log.dir"];
    changed["log.dirs"] = dataDirectory;
  }
  return port === null ? changed : { ...changed, ...withPort(changed, port) };
}

/**
 * Changes the port of the first client listener, skipping controller listeners. An advertised port
 * follows if it matched the old one; a different one implies port forwarding and is kept.
 */
function withPort(properties: Properties, port: number): Properties {
  const listeners = entriesOf(properties["listeners"] ?? DEFAULT_LISTENER);
  const controllers = entriesOf(properties["controller.listener.names"] ?? "").map(upper);
  const at = listeners.findIndex((listener) => !controllers.includes(nameOf(listener)));
  const ours = listeners[at];
  // There is no client listener to override. Validation rejects the configuration later.
  if (ours === undefined) return {};
  const changed = { listeners: listeners.with(at, replacePort(ours, port)).join(",") };
  const advertised = properties["advertised.listeners"];
  if (advertised === undefined) return changed;
  const updated = entriesOf(advertised).map((listener) =>
    nameOf(listener) === nameOf(ours) && portOf(listener) === portOf(ours)
      ? replacePort(listener, port)
      : listener,
  );
  return { ...changed, "advertised.listeners": updated.join(",") };
}

function entriesOf(list: string): string[] {
  return list
    .split(",")
    .map((entry) => entry.trim())
    .filter((entry) => entry !== "");
}

/**
 * Returns `NAME` of `NAME://host:port` in upper case, since listener names are case-insensitive.
 */
function nameOf(listener: string): string {
  return upper(listener.split("://", 1)[0] ?? "");
}

function upper(name: string): string {
  return name.toUpperCase();
}

/** Can't match inside an IPv6 address, which ends with a bracket. */
const PORT = /:(\d+)$/;

function portOf(listener: string): string | undefined {
  return PORT.exec(listener)?.[1];
}

function replacePort(listener: string, port: number): string {
  return `${listener.replace(PORT, "")}:${port}`;
}

// `config.providers`: resolves `${env:DATA_DIR}`, `${file:PATH:KEY}` and `${directory:PATH:FILE}`
// in settings (KIP-297, KIP-421, KIP-887).
//
// Kafka leaves an unresolved variable in place. Gofka refuses to start instead, because the literal
// text is never the intended directory or password.

import { existsSync, readFileSync } from "node:fs";
import { isAbsolute, relative, resolve } from "node:path";
import { decodeText } from "../../../protocol/src/base/decode-text.ts";
import { parseProperties } from "../../../protocol/src/properties/server-properties.ts";

type Properties = ReadonlyMap<string, string>;
type Environment = Readonly<Record<string, string | undefined>>;

/** A variable's value. `problem` is phrased to follow the variable's name. */
type Lookup = { readonly value: string } | { readonly problem: string };
type Provider = (path: string, key: string) => Lookup;

export type ConfigProviders = {
  /** Replaces all variables in the text, or reports the first one that fails. */
  resolve(text: string): Lookup;
};

const PROVIDERS = "config.providers";
const PACKAGE = "org.apache.kafka.common.config.provider.";

/** Keyed by the names in Kafka's documentation, which select the provider if no class is set. */
const kinds = {
  env: { className: `${PACKAGE}EnvVarConfigProvider`, create: environmentProvider },
  file: { className: `${PACKAGE}FileConfigProvider`, create: fileProvider },
  directory: { className: `${PACKAGE}DirectoryConfigProvider`, create: directoryProvider },
} as const;

/** `ConfigTransformer.DEFAULT_PATTERN`: provider, optional path, key. */
const VARIABLE = /\$\{([^}]*?):(?:([^}]*?):)?([^}]*?)\}/g;

export function holdsVariable(text: string): boolean {
  return text.search(VARIABLE) >= 0;
}

export function configProviders(
  properties: Properties,
  environment: Environment,
): ConfigProviders | { readonly problems: readonly string[] } {
  const providers = new Map<string, Provider>();
  const problems: string[] = [];
  for (const name of listOf(properties.get(PROVIDERS))) {
    const created = createProvider(name, properties, environment);
    if (typeof created === "string") problems.push(created);
    else providers.set(name, created);
  }
  return problems.length > 0 ? { problems } : { resolve: (text) => replaceAll(text, providers) };
}

function listOf(text = ""): readonly string[] {
  return text
    .split(",")
    .map((each) => each.trim())
    .filter((each) => each !== "");
}

function createProvider(
  name: string,
  properties: Properties,
  environment: Environment,
): Provider | string {
  const classKey = `${PROVIDERS}.${name}.class`;
  const className = properties.get(classKey)?.trim();
  const kind = Object.entries(kinds).find(([usual, { className: known }]) =>
    className === undefined ? usual === name : known === className,
  )?.[1];
  if (kind === undefined) {
    const there = Object.values(kinds).map((each) => each.className);
    const what = className === undefined ? "is not set" : `${className} is not supported`;
    return `${classKey}: ${what}; set it to one of ${there.join(", ")}`;
  }
  return kind.create(`${PROVIDERS}.${name}.param.`, properties, environment);
}

function replaceAll(text: string, providers: ReadonlyMap<string, Provider>): Lookup {
  let problem: string | undefined;
  const value = text.replace(VARIABLE, (variable, name: string, path = "", key: string) => {
    const provider = providers.get(name);
    const found = provider?.(path, key) ?? {
      problem: `unknown config provider "${name}"; add it to config.providers`,
    };
    if ("value" in found) return found.value;
    problem ??= `${variable} cannot be replaced: ${found.problem}`;
    return variable;
  });
  return problem === undefined ? { value } : { problem };
}

// ------------------------------------------------------------------ environment

function environmentProvider(
  prefix: string,
  properties: Properties,
  environment: Environment,
): Provider | string {
  const setting = `${prefix}allowlist.pattern`;
  const pattern = properties.get(setting);
  let allowed: RegExp;
  try {
    allowed = new RegExp(`^(?:${pattern ?? ".*"})$`, "su");
  } catch (error) {
    return `${setting}: ${(error as Error).message}`;
  }
  return (path, key) => {
    if (path !== "") return { problem: `expected \${env:NAME}` };
    if (!allowed.test(key)) return { problem: `${setting} does not allow it` };
    const value = environment[key];
    return value === undefined
      ? { problem: `the environment variable ${key} is not set` }
      : { value };
  };
}

// ------------------------------------------------------------------ files

function fileProvider(prefix: string, properties: Properties): Provider | string {
  return withinAllowed(prefix, properties, (path, key) => {
    if (path === "") return { problem: `expected \${file:PATH:KEY}` };
    const text = textOf(path);
    if ("problem" in text) return text;
    const parsed = parseProperties(text.value);
    if ("problems" in parsed) return { problem: `${path}: ${parsed.problems[0]}` };
    const value = new Map(Object.entries(parsed.properties)).get(key);
    return value === undefined ? { problem: `${path} has no key "${key}"` } : { value };
  });
}

function directoryProvider(prefix: string, properties: Properties): Provider | string {
  return withinAllowed(prefix, properties, (path, key) => {
    if (path === "") return { problem: `expected \${directory:PATH:FILE}` };
    // As in Kafka, the key is a file name and can't escape the directory.
    if (/[/\\]|^\.{0,2}$/.test(key))
      return { problem: `"${key}" is not the name of a file in that directory` };
    return textOf(resolve(path, key));
  });
}

/** Kafka's `AllowedPaths`: if `allowed.paths` is set, nothing outside it is read. */
function withinAllowed(prefix: string, properties: Properties, read: Provider): Provider | string {
  const setting = `${prefix}allowed.paths`;
  const allowed = listOf(properties.get(setting));
  for (const path of allowed) {
    if (!isAbsolute(path)) return `${setting}: ${path} is not an absolute path`;
    if (!existsSync(path)) return `${setting}: ${path} does not exist`;
  }
  return (path, key) => {
    const isAllowed = allowed.length === 0 || allowed.some((root) => isWithin(root, path));
    return isAllowed ? read(path, key) : { problem: `${setting} does not allow ${path}` };
  };
}

function isWithin(root: string, path: string): boolean {
  const way = relative(root, resolve(path));
  return way !== ".." && !/^\.\.[/\\]/.test(way) && !isAbsolute(way);
}

function textOf(path: string): Lookup {
  try {
    return { value: decodeText(readFileSync(path)).text };
  } catch (error) {
    return { problem: `cannot read ${path}: ${(error as Error).message}` };
  }
}

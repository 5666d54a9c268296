// Validates the options of `Gofka.start` and `Gofka.startCluster`. Plain JavaScript callers would
// otherwise get no error for a misspelled or mistyped option.

import { nearestName } from "../../protocol/src/base/nearest-name.ts";
import { StartRefused } from "../base/start-refused.ts";
import { classifyBrokerKey } from "../config/known-keys.ts";
import { directorySlip } from "../config/value-slips.ts";
import { logLevels, PORT_MAX, WORKERS_MAX } from "./options.ts";

/** Returns the requirement that a value violates, or undefined if it is valid. */
type Rule = (value: unknown) => string | undefined;

function wholeNumber(min: number, max: number): Rule {
  const wanted = `must be an integer from ${min} to ${max}`;
  return (value) =>
    typeof value === "number" && Number.isInteger(value) && value >= min && value <= max
      ? undefined
      : wanted;
}

const common: Readonly<Record<string, Rule>> = {
  workers: wholeNumber(0, WORKERS_MAX),
  hosts: wholeNumber(0, WORKERS_MAX),
  keepAlive: (value) => (typeof value === "boolean" ? undefined : "must be true or false"),
  dataDir: (value) =>
    typeof value === "string" && value !== ""
      ? undefined
      : "must be a directory path (omit it for temporary data)",
  config: (value) =>
    typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Map)
      ? undefined
      : "must be an object of server.properties settings",
};

const functions: Readonly<Record<string, Readonly<Record<string, Rule>>>> = {
  "Gofka.start": {
    ...common,
    // Strings have always been accepted, because ports often come from the environment.
    port: (value) =>
      wholeNumber(0, PORT_MAX)(typeof value === "string" && value !== "" ? Number(value) : value),
    logLevel: (value) =>
      logLevels.some((level) => level === value)
        ? undefined
        : `must be one of ${logLevels.join(", ")}`,
  },
  "Gofka.startCluster": {
    ...common,
    nodes: (value) => (typeof value === "number" ? undefined : "must be a number"),
  },
};

/** Throws a `StartRefused` that names the option. */
export function checkOptions(called: "Gofka.start" | "Gofka.startCluster", options: unknown): void {
  if (typeof options !== "object" || options === null) {
    throw refusal(`${called} expects an options object, got ${shown(options)}`);
  }
  const rules = functions[called] ?? {};
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    const rule = Object.hasOwn(rules, name) ? rules[name] : undefined;
    if (rule === undefined) throw refusal(`${called} has no option ${name}${hint(called, name)}`);
    const wanted = rule(value);
    if (wanted !== undefined) throw refusal(`${name} ${wanted}, got ${shown(value)}`);
    const slip = name === "dataDir" ? directorySlip(String(value)) : undefined;
    if (slip !== undefined) throw refusal(`${name}: ${slip}`);
  }
}

function hint(called: string, name: string): string {
  const nearest = nearestName(name, Object.keys(functions[called] ?? {}));
  if (nearest !== undefined) return `; did you mean ${nearest}?`;
  const other = Object.keys(functions).find((each) => Object.hasOwn(functions[each] ?? {}, name));
  if (other !== undefined) return `; it is an option of ${other}`;
  if (classifyBrokerKey(name).verdict === "unknown") return "";
  return `; to set a broker setting, pass config: { ${JSON.stringify(name)}: ... }`;
}

/** Converts settings to strings, skipping undefined ones. */
export function settingsOf(config: Readonly<Record<string, unknown>> = {}): [string, string][] {
  return Object.entries(config)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => {
      const values = Array.isArray(value) ? (value as readonly unknown[]) : [value];
      const wrong = values.find((each) => !/^(string|number|bigint|boolean)$/.test(typeof each));
      if (wrong === undefined && values.every((each) => each !== undefined)) {
        return [key, values.map(String).join()];
      }
      throw refusal(`config: ${key} must be a string, number or boolean, got ${shown(wrong)}`);
    });
}

function shown(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value.slice(0, 100));
  if (typeof value === "function") return "a function";
  if (Array.isArray(value)) return "an array";
  return typeof value === "object" && value !== null ? "an object" : String(value);
}

function refusal(sentence: string): StartRefused {
  return new StartRefused(sentence, "INVALID_OPTION");
}

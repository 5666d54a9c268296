// Turns the options of `gofka profile create` and `set` into changes to a profile's file.

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { addressesOf } from "../../../../clients/node/src/api/client-settings.ts";
import { escapeValue } from "../../../../protocol/src/properties/server-properties.ts";
import type { Call } from "../../frame/call.ts";
import { optionsIn, understood } from "../../frame/connect.ts";
import { usageError } from "../../frame/errors.ts";
import type { Args } from "../../frame/given.ts";
import { parsedProperties, readProperties } from "../../frame/text-files.ts";
import type { Options } from "../../frame/verb.ts";
import type { Properties } from "../../profiles/profile.ts";
import { keys, profileOf } from "../../profiles/profile.ts";
import type { ProfileFolder } from "../../profiles/profile-folder.ts";
import { passwordFor, passwordOption } from "../password.ts";

const file = { value: "FILE", names: "files" } as const;

export const editOptions = {
  "--bootstrap-server": { description: "comma-separated brokers", value: "HOST:PORT" },
  "--command-config": { description: "copy the settings of a client properties file", ...file },
  "--tls": { description: "connect with TLS" },
  "--ca-file": { description: "certificate authorities to trust; implies --tls", ...file },
  "--cert-file": { description: "client certificate with its key; implies --tls", ...file },
  "--user": { description: "log in as this user", value: "USER" },
  ...passwordOption,
  "--mechanism": {
    description: "SASL mechanism for --user (default SCRAM-SHA-512)",
    value: "NAME",
    among: ["SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN"],
  },
  "--schema-registry": { description: "schema registry for decoding records", value: "URL" },
  "--connect": { description: "Kafka Connect's REST API, for the console", value: "URL" },
  "--read-only": { description: "reject commands and console actions that make changes" },
  "--set": { description: "set any client property", value: "KEY=VALUE", isMany: true },
} as const satisfies Options;

/** New values by key. Undefined removes the key. */
export type Changes = Readonly<Record<string, string | undefined>>;

/** Applies the options to `text`, checks the result and saves it. Keeps comments and other lines. */
export async function saveProfile(
  call: Pick<Call, "args" | "terminal">,
  folder: ProfileFolder,
  { text, removed }: { readonly text: string; readonly removed: readonly string[] },
): Promise<void> {
  const { args } = call;
  const [name = ""] = args.words;
  const path = folder.fileOf(name);
  const { properties: before, entries } = parsedProperties(path, text);
  const copied = copiedFrom(args.text("--command-config"));
  const changes: Changes = {
    ...copied,
    ...settingsIn(args),
    ...(await securityIn(call, { ...before, ...copied })),
    ...Object.fromEntries(args.pairs("--set")),
    ...Object.fromEntries(removed.map((key) => [key, undefined])),
  };
  const replaced = entries.filter(({ key }) => Object.hasOwn(changes, key));
  const kept = text
    .split(/\r\n|\r|\n/)
    .filter((_, at) => !replaced.some(({ line, lastLine }) => line <= at + 1 && at < lastLine));
  const added = Object.entries(changes).flatMap(([key, value]) => lineOf(key, value));
  const edited = `${[kept.join("\n").trimEnd(), ...added].join("\n").trimStart()}\n`;
  const { properties } = parsedProperties(path, edited);
  const where = `profile "${name}"`;
  const { brokers } = profileOf(name, where, properties);
  understood(where, () => addressesOf(brokers));
  await optionsIn(where, properties, brokers);
  folder.write(name, edited);
}

function lineOf(key: string, value: string | undefined): readonly string[] {
  if (!/^[\w.-]+$/.test(key)) throw usageError(`"${key}" isn't the name of a property`);
  return value === undefined ? [] : [`${key}=${escapeValue(value)}`];
}

/** A profile is used from any directory, so its paths must be absolute. */
function copiedFrom(source: string | undefined): Properties {
  const entries = Object.entries(source === undefined ? {} : readProperties(source));
  return Object.fromEntries(
    entries.map(([key, value]) => [
      key,
      value && key.endsWith(".location") ? resolve(value) : value,
    ]),
  );
}

function settingsIn(args: Args): Changes {
  const pathOf = (option: "--ca-file" | "--cert-file"): string | undefined => {
    const path = args.text(option);
    if (path === undefined || existsSync(path)) return path && resolve(path);
    throw usageError(`${option}: ${path} doesn't exist`);
  };
  const settings = {
    [keys.brokers]: args.text("--bootstrap-server"),
    [keys.schemaRegistry]: args.text("--schema-registry"),
    [keys.connect]: args.text("--connect"),
    [keys.readOnly]: args.has("--read-only") ? "true" : undefined,
    "ssl.truststore.location": pathOf("--ca-file"),
    "ssl.keystore.location": pathOf("--cert-file"),
    "sasl.mechanism": args.text("--mechanism"),
  };
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined));
}

async function securityIn(
  call: Pick<Call, "args" | "terminal">,
  before: Properties,
): Promise<Changes> {
  const { args } = call;
  const user = args.text("--user");
  if (user === undefined && args.has("--password-file")) {
    throw usageError("--password-file requires --user");
  }
  const addsTls = args.has("--tls") || args.has("--ca-file") || args.has("--cert-file");
  if (user === undefined && !addsTls) return {};
  const old = (before["security.protocol"] ?? "").trim().toUpperCase();
  const login = user !== undefined || old.startsWith("SASL_") ? "SASL_" : "";
  const protocol = {
    "security.protocol": login + (addsTls || old.endsWith("SSL") ? "SSL" : "PLAINTEXT"),
  };
  if (user === undefined) return protocol;
  const kept = /^(?:PLAIN|SCRAM-SHA-256)$/.exec(before["sasl.mechanism"]?.trim() ?? "")?.[0];
  const mechanism = args.text("--mechanism") ?? kept ?? "SCRAM-SHA-512";
  const module = mechanism === "PLAIN" ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
  const quoted = (text: string): string => `"${text.replaceAll(/["\\]/g, "\\$&")}"`;
  const account = `username=${quoted(user)} password=${quoted(await passwordFor(user, call))}`;
  return {
    ...protocol,
    "sasl.mechanism": mechanism,
    "sasl.jaas.config": `org.apache.kafka.common.security.${module} required ${account};`,
  };
}

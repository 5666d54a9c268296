// A profile: Kafka client properties under a name, with three settings that Kafka's tools ignore.

import { usageError } from "../frame/errors.ts";

export type Properties = Readonly<Record<string, string>>;

export type Profile = {
  readonly name: string;
  readonly file: string;
  readonly properties: Properties;
  readonly brokers: string;
  /** May include a user and a password. */
  readonly schemaRegistryUrl: string | null;
  /** May include a user and a password. */
  readonly connectUrl: string | null;
  readonly isReadOnly: boolean;
};

export const keys = {
  brokers: "bootstrap.servers",
  schemaRegistry: "schema.registry.url",
  connect: "gofka.connect.url",
  readOnly: "gofka.read.only",
} as const;

/** Confluent's property for the schema registry's `user:password`. */
const REGISTRY_LOGIN = "basic.auth.user.info";

export function profileOf(name: string, file: string, properties: Properties): Profile {
  const own: readonly string[] = [keys.connect, keys.readOnly];
  // A misspelled gofka.read.only would silently allow writes.
  const unknown = Object.keys(properties).find((key) => /^gofka/i.test(key) && !own.includes(key));
  if (unknown !== undefined) {
    throw usageError(`${file}: unknown setting ${unknown}; use ${own.join(" or ")}`);
  }
  const valueOf = (key: string): string | undefined => properties[key]?.trim() || undefined;
  const brokers = valueOf(keys.brokers);
  if (brokers === undefined) throw usageError(`${file}: ${keys.brokers} is missing`);
  const readOnly = valueOf(keys.readOnly)?.toLowerCase() ?? "false";
  if (readOnly !== "true" && readOnly !== "false") {
    throw usageError(`${file}: ${keys.readOnly} must be true or false, got "${readOnly}"`);
  }
  const urlOf = (key: string) => checkedUrl(`${file}: ${key}`, valueOf(key));
  return {
    ...{ name, file, properties, brokers },
    schemaRegistryUrl: withLogin(urlOf(keys.schemaRegistry), valueOf(REGISTRY_LOGIN)),
    connectUrl: urlOf(keys.connect),
    isReadOnly: readOnly === "true",
  };
}

/** The error doesn't quote the URL, which may include a password. */
export function checkedUrl(name: string, text: string | undefined): string | null {
  if (text === undefined) return null;
  if (/^https?:\/\/\S+$/i.test(text) && URL.canParse(text)) return text;
  throw usageError(`${name} must be one URL that starts with http:// or https://`);
}

function withLogin(text: string | null, login: string | undefined): string | null {
  if (text === null || login === undefined) return text;
  const url = new URL(text);
  const [username = "", ...password] = login.split(":");
  url.username = encodeURIComponent(username);
  url.password = encodeURIComponent(password.join(":"));
  return url.href;
}

// How a config key is declared: its name, type, default, bounds, description, and whether it can
// change at runtime. The tables in definitions/ use the constructors here.
//
// Types, bounds and error messages match Kafka's `ConfigDef`, because clients print them.

export type ConfigType =
  | "boolean"
  | "string"
  | "int"
  | "short"
  | "long"
  | "double"
  | "list"
  | "class"
  | "password";

export type Importance = "high" | "medium" | "low";

/** How a broker key can be changed dynamically (KIP-226). Topic keys can always change. */
export type DynamicScope = "read-only" | "per-broker" | "cluster-wide";

export type ConfigDefinition = {
  readonly name: string;
  readonly type: ConfigType;
  /** The default as text, or null if the key may stay unset. */
  readonly defaultValue: string | null;
  readonly importance: Importance;
  /** A short description, returned by DescribeConfigs. */
  readonly documentation: string;
  readonly scope: DynamicScope;
  /** Internal keys are for tests and development. They're accepted, but listed only when set. */
  readonly internal: boolean;
  readonly bounds: Bounds;
  /** For a topic key, the broker key that provides its default (`ServerTopicConfigSynonyms`). */
  readonly brokerKey: string | undefined;
};

export type Bounds = {
  readonly atLeast?: number;
  readonly atMost?: number;
  /** An extra value that is allowed outside the range. */
  readonly orEqual?: number;
  readonly oneOf?: readonly string[];
  /** Makes `oneOf` case-insensitive. */
  readonly anyCase?: boolean;
  readonly nonEmpty?: boolean;
  /** `*`, or a list of `partition:broker`. */
  readonly replicaList?: boolean;
  /** A Gofka-specific check. Returns an error message if the value is invalid. */
  readonly check?: (value: string) => string | undefined;
};

type Options = Bounds & {
  readonly scope?: DynamicScope;
  readonly internal?: boolean;
  readonly brokerKey?: string;
};

function constructorOf(type: ConfigType) {
  return (
    name: string,
    defaultValue: string | null,
    importance: Importance,
    documentation: string,
    { scope = "read-only", internal = false, brokerKey, ...bounds }: Options = {},
  ): ConfigDefinition => ({
    name,
    type,
    defaultValue,
    importance,
    documentation,
    scope,
    internal,
    bounds,
    brokerKey,
  });
}

export const boolean = constructorOf("boolean");
export const string = constructorOf("string");
export const int = constructorOf("int");
export const short = constructorOf("short");
export const long = constructorOf("long");
export const double = constructorOf("double");
export const list = constructorOf("list");
export const className = constructorOf("class");
/** A secret. DescribeConfigs returns null for it, and logs omit it. */
export const password = constructorOf("password");

/** 2^63 - 1, which Kafka uses for "no limit". */
export const longMax = "9223372036854775807";
/** 2^31 - 1, the same for int keys. */
export const intMax = "2147483647";

// Settings in the environment, as images of Kafka take them: `KAFKA_NUM_PARTITIONS=5` is
// `num.partitions=5`, `__` stands for `_` and `___` for `-` (`KafkaDockerWrapper`); `KAFKA_CFG_...` is the
// same to those who come from Bitnami's. Names that are no settings, KAFKA_HOME or KAFKA_OPTS, are left alone.

import { brokerKeys } from "../config/keys.ts";
import { brokerDefinitionOf, judgeBrokerKey, nearestKey } from "../config/known-keys.ts";
import { unescape } from "../../protocol/src/properties/server-properties.ts";
import type { GivenSetting } from "./given-settings.ts";

type Environment = Readonly<Record<string, string | undefined>>;

const PREFIX = /^KAFKA_(?:CFG_)?/;
/** What Kafka's images format the data directory with. */
const CLUSTER_ID = "CLUSTER_ID";

/** The setting that a variable names; undefined: none. */
export function settingOf(variable: string): string | undefined {
  const key = keyOf(variable);
  return key === undefined || judgeBrokerKey(key).verdict === "unknown" ? undefined : key;
}

function keyOf(variable: string): string | undefined {
  if (variable === CLUSTER_ID) return "gofka.cluster.id";
  if (!PREFIX.test(variable)) return undefined;
  const dotted = variable.replace(PREFIX, "").toLowerCase().replaceAll("_", ".");
  return dotted.replaceAll("...", "-").replaceAll("..", "_");
}

export function environmentSettings(environment: Environment): readonly GivenSetting[] {
  return Object.entries(environment).flatMap(([variable, value]) => {
    const key = settingOf(variable);
    if (key === undefined || value === undefined) return [];
    // The images write them into a file as they are, so that a PEM text may have its lines divided by \n.
    return [{ key, value: unescape(value) ?? value, from: variable, isNamed: true }];
  });
}

/** Variables that are no settings, and look as if they were meant to be. */
export function misspeltVariables(environment: Environment): readonly string[] {
  const keys = [...brokerKeys.keys()];
  return Object.keys(environment).flatMap((variable) => {
    const key = settingOf(variable) === undefined ? keyOf(variable) : undefined;
    const nearest = key === undefined ? undefined : nearestKey(key, keys);
    return nearest === undefined ? [] : [`${variable} is no setting; did you mean ${nearest}?`];
  });
}

/** The line for whoever expects them to be read and has not said so; undefined: there are none. */
export function unreadVariables(environment: Environment): string | undefined {
  // Kubernetes sets KAFKA_PORT wherever there is a service of that name; such old keys do not count.
  const names = Object.keys(environment).filter((variable) => {
    const key = variable === CLUSTER_ID ? undefined : keyOf(variable);
    return key !== undefined && brokerDefinitionOf(key) !== undefined;
  });
  const [first, ...others] = names;
  if (first === undefined) return undefined;
  const more = others.length === 0 ? "" : ` and ${others.length} more like it`;
  return `the environment sets ${first}${more}, without effect: add --env-settings to have such variables read`;
}

// ---------------------------------------------------------------- environment
//
// As in Kafka's Docker images (`KafkaDockerWrapper`), `KAFKA_NUM_PARTITIONS=5` is
// `num.partitions=5`, `__` is `_` and `___` is `-`. Bitnami's `KAFKA_CFG_` prefix works too.
// Variables that aren't settings, like KAFKA_HOME, are ignored.

import { brokerKeys } from "../config/keys.ts";
import { brokerDefinitionOf, judgeBrokerKey, nearestKey } from "../config/known-keys.ts";
import { unescape } from "../../protocol/src/properties/server-properties.ts";
import type { GivenSetting } from "./given-settings.ts";

type Environment = Readonly<Record<string, string | undefined>>;

const PREFIX = /^KAFKA_(?:CFG_)?/;
/** The variable that Kafka's images format the data directory with. */
const CLUSTER_ID = "CLUSTER_ID";

/** Returns the setting that a variable maps to, if any. */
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
    // The images copy values into a properties file, so escapes like \n in a PEM text must work.
    return [{ key, value: unescape(value) ?? value, from: variable, isNamed: true }];
  });
}

/** Returns a warning for each variable that looks like a misspelled setting. */
export function misspeltVariables(environment: Environment): readonly string[] {
  const keys = [...brokerKeys.keys()];
  return Object.keys(environment).flatMap((variable) => {
    const key = settingOf(variable) === undefined ? keyOf(variable) : undefined;
    const nearest = key === undefined ? undefined : nearestKey(key, keys);
    return nearest === undefined ? [] : [`${variable} is no setting; did you mean ${nearest}?`];
  });
}

/** Returns a warning if the environment has settings but `--env-settings` wasn't passed. */
export function unreadVariables(environment: Environment): string | undefined {
  // Kubernetes sets KAFKA_PORT for any service named kafka, so obsolete keys are ignored.
  const names = Object.keys(environment).filter((variable) => {
    const key = variable === CLUSTER_ID ? undefined : keyOf(variable);
    return key !== undefined && brokerDefinitionOf(key) !== undefined;
  });
  const [first, ...others] = names;
  if (first === undefined) return undefined;
  const more = others.length === 0 ? "" : ` and ${others.length} more like it`;
  return `the environment sets ${first}${more}, without effect: add --env-settings to have such variables read`;
}

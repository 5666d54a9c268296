// Validates changes to dynamic broker configs (KIP-226): which keys may change while the node runs,
// and to which values.

import type { BrokerSettings } from "./broker-config.ts";
import { contradictions } from "./contradictions.ts";
import { changeProblem } from "./running-changes.ts";
import type { Properties } from "./sources.ts";
import { brokerText } from "./sources.ts";
import { dynamicDefinitionOf, dynamicValueProblem, startOnlyKeys } from "./stored-configs.ts";
import { whyChangeIsIgnored } from "./without-effect.ts";

/** Keys and stores can be changed only per listener (`SslConfigs.RECONFIGURABLE_CONFIGS`). */
const perListenerKey = /^ssl\.(key\.password|(keystore|truststore)\.)/;

/**
 * Validates the dynamic configs of this broker, or the cluster defaults if `allBrokers` is set.
 * Returns the first error, in Kafka's wording (`DynamicBrokerConfig.validate`).
 */
export function brokerOverridesProblem(
  settings: BrokerSettings,
  overrides: Properties,
  allBrokers: boolean,
): string | undefined {
  const names = Object.keys(overrides);
  const named = (what: string, found: readonly string[]): string | undefined =>
    found.length === 0 ? undefined : `${what}: [${found.join(", ")}]`;
  const scopeOf = (name: string): string | undefined => dynamicDefinitionOf(name)?.scope;
  const isPrefixed = (name: string): boolean => name.startsWith("listener.name.");

  const unknown = names.find((name) => scopeOf(name) === undefined);
  if (unknown !== undefined) return `Unknown broker config name: ${unknown}`;
  return (
    named(
      "Cannot update these configs dynamically",
      names.filter((name) => scopeOf(name) === "read-only"),
    ) ??
    named(
      "These security configs can be dynamically updated only per-listener using the listener prefix",
      names.filter((name) => perListenerKey.test(name)),
    ) ??
    (allBrokers
      ? named(
          "Cannot update these configs at default cluster level, broker id must be specified",
          names.filter((name) => scopeOf(name) === "per-broker" || isPrefixed(name)),
        )
      : undefined) ??
    valueProblem(settings, overrides) ??
    problemUnder(settings, overrides, allBrokers)
  );
}

function valueProblem(settings: BrokerSettings, overrides: Properties): string | undefined {
  for (const [name, text] of Object.entries(overrides)) {
    const definition = dynamicDefinitionOf(name);
    if (definition === undefined) continue;
    const problem = dynamicValueProblem(name, definition, text);
    if (problem !== undefined) return problem;
    if (!isFixed(settings, name) || text.trim() === brokerText(settings, name)?.trim()) continue;
    return `${name} cannot change while the node runs: change it in the node's startup settings and restart the node`;
  }
  return undefined;
}

/** Listeners, client authentication and authentication between nodes can't change at runtime. */
function isFixed({ staticProperties, listeners }: BrokerSettings, name: string): boolean {
  if (startOnlyKeys.has(name)) return true;
  if (whyChangeIsIgnored(name) !== undefined) return false;
  const own = /^listener\.name\.([^.]+)\.(?=.*\b(ssl|sasl)\.)/.exec(name);
  const isForAll = own === null && /^(ssl|sasl)\./.test(name);
  const guarded = listeners.filter(({ security }) => security !== undefined);
  if (isForAll) return guarded.length > 0;
  const listener = own?.[1];
  if (listener === undefined) return false;
  const isGuarded = guarded.some((each) => each.name.toLowerCase() === listener.toLowerCase());
  if (isGuarded) return true;
  const controllers = brokerText(
    { staticProperties, dynamicProperties: {}, dynamicDefaultProperties: {} },
    "controller.listener.names",
  );
  return (controllers ?? "")
    .toLowerCase()
    .split(/\s*,\s*/)
    .includes(listener.toLowerCase());
}

function problemUnder(
  settings: BrokerSettings,
  overrides: Properties,
  allBrokers: boolean,
): string | undefined {
  const { staticProperties, dynamicProperties, dynamicDefaultProperties } = settings;
  const levels = {
    staticProperties,
    dynamicProperties: allBrokers ? dynamicProperties : overrides,
    dynamicDefaultProperties: allBrokers ? overrides : dynamicDefaultProperties,
  };
  return contradictions(levels)[0] ?? changeProblem(settings, levels);
}

// The settings that topics work by. Most have no configs of their own, or the same as others: what is equal is worked
// out once, until the broker's own settings change.

import type { BrokerSettings } from "../../config/broker-config.ts";
import type { Properties } from "../../config/sources.ts";
import type { TopicSettings } from "../../config/topic-config.ts";
import { coordinatorsFlushPolicy, resolveTopicSettings } from "../../config/topic-config.ts";

const KNOWN_MAX = 1_000;

export class SettingsOfTopics {
  readonly #broker: BrokerSettings;
  readonly #known = new Map<string, TopicSettings>();

  constructor(broker: BrokerSettings) {
    this.#broker = broker;
  }

  /** Those that are still good, or new ones. */
  static for(broker: BrokerSettings, before: SettingsOfTopics | undefined): SettingsOfTopics {
    return before !== undefined && before.#broker === broker
      ? before
      : new SettingsOfTopics(broker);
  }

  of(
    overrides: Properties,
    { isInternal }: { readonly isInternal: boolean },
    replicationFactor: number,
  ): TopicSettings {
    const key = `${replicationFactor} ${isInternal} ${JSON.stringify(overrides)}`;
    let settings = this.#known.get(key);
    if (settings !== undefined) return settings;
    settings = resolveTopicSettings(this.#broker, overrides, replicationFactor);
    if (isInternal) {
      const flushPolicy = coordinatorsFlushPolicy(overrides, replicationFactor);
      settings = { ...settings, flushPolicy };
    }
    if (this.#known.size >= KNOWN_MAX) this.#known.clear();
    this.#known.set(key, settings);
    return settings;
  }
}

// Logs a one-time warning for each dynamic config that has no effect on this node, or that is
// invalid here. The latter also names the value that applies instead.

import type { BrokerSettings } from "../../config/broker-config.ts";
import { parseConfigValue } from "../../config/config-value.ts";
import { brokerKeyOfGroupKey, groupKeys, topicKeys } from "../../config/keys.ts";
import { brokerDefinitionOf } from "../../config/known-keys.ts";
import { brokerText, topicText } from "../../config/sources.ts";
import { usableDynamicConfigs } from "../../config/stored-configs.ts";
import { unsupportedSetting, whyChangeIsIgnored } from "../../config/without-effect.ts";
import type { ConfigValues, MetadataImage } from "../../metadata/image.ts";
import { ResourceType } from "../../metadata/image.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { ControllerSelf } from "./messages.ts";

type Logger = Pick<Outbox<ControllerSelf>, "log">;

/** Maximum number of distinct warnings. */
const WARNINGS_MAX = 1000;

type Unusable = {
  readonly resource: string;
  readonly name: string;
  readonly value: string;
  readonly why: string;
  readonly instead: string | null;
};

export class ConfigWarnings {
  readonly #out: Logger;
  readonly #config: BrokerSettings;
  readonly #nodeName: string;
  readonly #warned = new Set<string>();
  #hasChecked = false;

  constructor(nodeId: number, config: BrokerSettings, out: Logger) {
    this.#out = out;
    this.#config = config;
    this.#nodeName = String(nodeId);
  }

  /** Checks the configs that `records` change, or the whole image if `records` is undefined. */
  check(image: MetadataImage, records: readonly MetadataRecord[] | undefined): void {
    const changed = this.#hasChecked ? records : undefined;
    this.#hasChecked = true;
    const { TOPIC, BROKER, GROUP } = ResourceType;
    if (changed === undefined) {
      this.#checkBrokers(image);
      for (const name of image.configuredResources(TOPIC)) this.#checkResource(TOPIC, name, image);
      for (const name of image.configuredResources(GROUP)) this.#checkResource(GROUP, name, image);
      return;
    }
    for (const { kind, value } of changed) {
      if (kind !== "ConfigRecord") continue;
      if (value.resourceType === BROKER) this.#checkBrokers(image);
      else this.#checkResource(value.resourceType, value.resourceName, image);
    }
  }

  #checkBrokers(image: MetadataImage): void {
    const { staticProperties } = this.#config;
    const dynamicProperties = image.configsOf(ResourceType.BROKER, this.#nodeName);
    const dynamicDefaultProperties = image.configsOf(ResourceType.BROKER, "");
    const stored = { staticProperties, dynamicProperties, dynamicDefaultProperties };
    const { levels, unusable } = usableDynamicConfigs(stored);
    for (const { level, name, value, why } of unusable) {
      const resource = level === "dynamicProperties" ? `broker ${this.#nodeName}` : "all brokers";
      const instead = brokerDefinitionOf(name) === undefined ? null : brokerText(levels, name);
      this.#warnInvalid({ resource, name, value, why, instead });
    }
    const applied = { ...levels.dynamicDefaultProperties, ...levels.dynamicProperties };
    for (const [name, value] of Object.entries(applied)) {
      const ignored = whyChangeIsIgnored(name);
      const why =
        ignored === undefined
          ? unsupportedSetting(name, brokerDefinitionOf(name)!, value)?.line
          : `${name} has no effect: ${ignored}`;
      if (why === undefined) continue;
      this.#once(why, () => this.#out.log("warn", "a dynamic config has no effect", { why }));
    }
  }

  #checkResource(type: number, resourceName: string, image: MetadataImage): void {
    const isTopic = type === ResourceType.TOPIC;
    if (!isTopic && type !== ResourceType.GROUP) return;
    const configs: ConfigValues = image.configsOf(type, resourceName);
    for (const [name, value] of Object.entries(configs)) {
      const definition = (isTopic ? topicKeys : groupKeys).get(name);
      const checked = definition === undefined ? undefined : parseConfigValue(definition, value);
      if (checked !== undefined && "value" in checked) continue;
      const why = checked?.problem ?? "unknown config name";
      const brokerKey = brokerKeyOfGroupKey(name);
      const instead = isTopic
        ? topicText(this.#config, {}, name)
        : brokerKey === undefined
          ? null
          : brokerText(this.#config, brokerKey);
      this.#warnInvalid({
        resource: `${isTopic ? "topic" : "group"} ${resourceName}`,
        name,
        value,
        why,
        instead,
      });
    }
  }

  #warnInvalid(unusable: Unusable): void {
    const { resource, name, value } = unusable;
    const isSecret = brokerDefinitionOf(name)?.type === "password";
    const shown = isSecret ? { ...unusable, value: "[hidden]", instead: "[hidden]" } : unusable;
    this.#once(`${resource} ${name}=${value}`, () => {
      this.#out.log(
        "warn",
        "a dynamic config is invalid and ignored, another value applies instead",
        shown,
      );
    });
  }

  #once(key: string, warn: () => void): void {
    if (this.#warned.has(key) || this.#warned.size >= WARNINGS_MAX) return;
    this.#warned.add(key);
    warn();
  }
}

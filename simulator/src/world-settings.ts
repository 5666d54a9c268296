// The settings of the node of a world of one.

import { resolveBrokerSettings } from "../../src/config/broker-config.ts";
import type { BrokerSettings } from "../../src/config/broker-config.ts";
import type { WorldConfig } from "./swarm.ts";

export const NODE = "node";
export const PORT = 9092;
const DATA_DIRECTORY = "/data";

export function brokerSettings(config: WorldConfig): BrokerSettings {
  const resolved = resolveBrokerSettings({
    "node.id": "1",
    listeners: `PLAINTEXT://${NODE}:${PORT}`,
    "advertised.listeners": `PLAINTEXT://${NODE}:${PORT}`,
    "log.dirs": DATA_DIRECTORY,
    "auto.create.topics.enable": "false",
    ...config.broker,
  });
  if ("problems" in resolved) throw new Error(resolved.problems.join("; "));
  return resolved.settings;
}

// Uses a version's own code to check which broker, topic and group settings it accepts, at startup
// and at runtime.

import { join } from "node:path";
import type * as Changes from "../../src/config/broker-changes.ts";
import type * as Broker from "../../src/config/broker-config.ts";
import type * as Values from "../../src/config/config-value.ts";
import type * as Groups from "../../src/config/group-config.ts";
import type * as Keys from "../../src/config/keys.ts";
import type * as Known from "../../src/config/known-keys.ts";
import type * as Topics from "../../src/config/topic-config.ts";

export type Level = "start" | "broker" | "all brokers" | "topic" | "group";
export type Setting = { readonly level: Level; readonly key: string; readonly text: string };

/** The parsed value as JSON, or the reason for a refusal. */
export type Verdict = { readonly value: string } | { readonly problem: string };

/** Minimal settings for a node that others can join. */
export const usual = {
  "process.roles": "broker,controller",
  "node.id": "1",
  listeners: "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
  "controller.listener.names": "CONTROLLER",
  "controller.quorum.bootstrap.servers": "127.0.0.1:9093",
  "log.dirs": "/data",
};

/** `root` is that version's checkout. */
export async function judgeOf(root: string): Promise<(setting: Setting) => Verdict> {
  const load = async (file: string): Promise<unknown> =>
    await import(join(root, "src/config", file));
  const broker = (await load("broker-config.ts")) as typeof Broker;
  const changes = (await load("broker-changes.ts")) as typeof Changes;
  const groups = (await load("group-config.ts")) as typeof Groups;
  const topics = (await load("topic-config.ts")) as typeof Topics;
  const keys = (await load("keys.ts")) as typeof Keys;
  const known = (await load("known-keys.ts")) as typeof Known;
  const values = (await load("config-value.ts")) as typeof Values;
  const running = broker.resolveBrokerSettings(usual);
  if ("problems" in running) throw new Error(running.problems.join("\n"));

  const problemOf = ({ level, key, text }: Setting): string | undefined => {
    const one = { [key]: text };
    if (level === "topic") return topics.topicOverridesProblem(running.settings, one);
    if (level === "group") return groups.groupOverridesProblem(running.settings, one);
    if (level !== "start") {
      return changes.brokerOverridesProblem(running.settings, one, level === "all brokers");
    }
    const started = broker.resolveBrokerSettings({ ...usual, ...one });
    return "problems" in started ? started.problems.join("; ") : undefined;
  };
  const definitionOf = ({ level, key }: Setting) => {
    if (level === "topic") return keys.topicKeys.get(key);
    return level === "group" ? keys.groupKeys.get(key) : known.brokerDefinitionOf(key);
  };
  return (setting) => {
    const problem = problemOf(setting);
    if (problem !== undefined) return { problem };
    const definition = definitionOf(setting);
    // Accepted without parsing: the key is passed through or has no effect.
    if (definition === undefined) return { value: "" };
    const checked = values.parseConfigValue(definition, setting.text);
    return "problem" in checked ? checked : { value: JSON.stringify(checked.value) };
  };
}

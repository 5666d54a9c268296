// `gofka cluster configs`.

import { nearestName } from "../../../../protocol/src/base/nearest-name.ts";
import { describeCluster } from "../../../../clients/node/src/admin/cluster-state.ts";
import type { ConfigResource } from "../../../../clients/node/src/admin/configs.ts";
import { describeConfigs } from "../../../../clients/node/src/admin/configs.ts";
import { Complaint, notUnderstood } from "../../frame/exit-codes.ts";
import type { Given } from "../../frame/given.ts";
import { isPattern, patternOf } from "../../frame/pattern.ts";
import type { Options } from "../../frame/verb.ts";
import { verb } from "../../frame/verb.ts";

const BROKER_MAX = 0x7fff_ffff;

/** Options that select the resource whose settings are shown or changed. */
export const resourceOptions = {
  "--broker": { what: "the settings of this broker", value: "ID" },
  "--topic": { what: "those of a topic", value: "TOPIC", names: "topics" },
  "--group": { what: "those of a group", value: "GROUP", names: "groups" },
} as const satisfies Options;

export function resourceOf(given: Given): ConfigResource | undefined {
  const names = Object.keys(resourceOptions) as (keyof typeof resourceOptions)[];
  if (names.filter((name) => given.has(name)).length > 1) {
    throw notUnderstood("give one of --broker, --topic and --group");
  }
  const topic = given.text("--topic");
  if (topic !== undefined) return { type: "topic", name: topic };
  const group = given.text("--group");
  if (group !== undefined) return { type: "group", name: group };
  const broker = given.number("--broker", { max: BROKER_MAX });
  return broker === undefined ? undefined : { type: "broker", name: String(broker) };
}

export const command = verb({
  what: "shows settings, and where each value comes from",
  takes: "[KEY...]",
  options: {
    ...resourceOptions,
    "--all": { what: "also those that have their default" },
  },
  gives: {
    name: "its key",
    value: "null: it is secret, or not set",
    source: "topic, broker, all brokers, file, default, group or client metrics",
    readOnly: { what: "only a restart changes it", isWide: true },
    secret: { what: "its value is never told", isWide: true },
    others: { what: "weaker places that have a value, too", isWide: true },
  },
  more: "Without --broker, --topic or --group it is the broker that answers first.",
  examples: ["cluster configs", "cluster configs 'log.retention.*' --all --broker 2"],
  async run({ given, show, requests: connect }) {
    const requests = await connect();
    const wanted = resourceOf(given) ?? {
      type: "broker",
      name: String((await describeCluster(requests)).brokers[0]?.nodeId ?? 0),
    };
    const options = { includeSynonyms: true };
    const [found] = await describeConfigs(requests, [wanted], options);
    if (found === undefined) throw new Complaint(`the broker tells nothing of ${wanted.name}`);
    if (found.error !== null) throw found.error;
    const keys = found.configs.map(({ name }) => name);
    const unknown = given.words.find((word) => !isPattern(word) && !keys.includes(word));
    if (unknown !== undefined) {
      const nearest = nearestName(unknown, keys);
      const hint =
        nearest === undefined ? "--all shows which there are" : `did you mean ${nearest}?`;
      throw new Complaint(`there is no setting "${unknown}" of this ${wanted.type}; ${hint}`);
    }
    const isWanted = patternOf(given.words);
    const isAll = given.has("--all") || given.words.length > 0;
    const rows = found.configs
      .filter(({ name, source }) => isWanted(name) && (isAll || source !== "default"))
      .map(({ name, value, source, isReadOnly, isSensitive, synonyms }) => ({
        ...{ name, value, source },
        ...{ readOnly: isReadOnly, secret: isSensitive },
        others: synonyms
          .slice(1)
          .map((other) => `${other.source}: ${other.name}=${other.value ?? ""}`),
      }));
    show(rows.sort((a, b) => (a.name < b.name ? -1 : 1)));
  },
});

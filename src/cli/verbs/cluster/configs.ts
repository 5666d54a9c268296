// `gofka cluster configs`.

import { nearestName } from "../../../../protocol/src/base/nearest-name.ts";
import { describeCluster } from "../../../../clients/node/src/admin/cluster-state.ts";
import type { ConfigResource } from "../../../../clients/node/src/admin/configs.ts";
import { describeConfigs } from "../../../../clients/node/src/admin/configs.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import type { Args } from "../../frame/given.ts";
import { isPattern, patternOf } from "../choose.ts";
import type { Options } from "../../frame/verb.ts";
import { verb } from "../../frame/verb.ts";

const BROKER_MAX = 0x7fff_ffff;

/** Options that select the resource whose settings are shown or changed. */
export const resourceOptions = {
  "--broker": { description: "use the settings of this broker", value: "ID" },
  "--topic": { description: "use the settings of this topic", value: "TOPIC", names: "topics" },
  "--group": { description: "use the settings of this group", value: "GROUP", names: "groups" },
} as const satisfies Options;

export function resourceOf(args: Args): ConfigResource | undefined {
  const names = Object.keys(resourceOptions) as (keyof typeof resourceOptions)[];
  if (names.filter((name) => args.has(name)).length > 1) {
    throw usageError("use only one of --broker, --topic and --group");
  }
  const topic = args.text("--topic");
  if (topic !== undefined) return { type: "topic", name: topic };
  const group = args.text("--group");
  if (group !== undefined) return { type: "group", name: group };
  const broker = args.number("--broker", { max: BROKER_MAX });
  return broker === undefined ? undefined : { type: "broker", name: String(broker) };
}

export const command = verb({
  description: "show settings and the source of each value",
  takes: "[KEY...]",
  options: {
    ...resourceOptions,
    "--all": { description: "include settings that have their default value" },
  },
  gives: {
    name: "setting name",
    value: "current value; null if secret or unset",
    source: "topic, broker, all brokers, file, default, group or client metrics",
    readOnly: { description: "whether changing it requires a restart", isWide: true },
    secret: { description: "whether the value is hidden", isWide: true },
    others: { description: "overridden values from other sources", isWide: true },
  },
  details: "Without --broker, --topic or --group, shows the settings of the first broker.",
  examples: ["cluster configs", "cluster configs 'log.retention.*' --all --broker 2"],
  async run({ args, show, requests: connect }) {
    const requests = await connect();
    const wanted = resourceOf(args) ?? {
      type: "broker",
      name: String((await describeCluster(requests)).brokers[0]?.nodeId ?? 0),
    };
    const options = { includeSynonyms: true };
    const [found] = await describeConfigs(requests, [wanted], options);
    if (found === undefined)
      throw new CommandError(`the broker returned no settings for ${wanted.name}`);
    if (found.error !== null) throw found.error;
    const keys = found.configs.map(({ name }) => name);
    const unknown = args.words.find((word) => !isPattern(word) && !keys.includes(word));
    if (unknown !== undefined) {
      const nearest = nearestName(unknown, keys);
      const hint =
        nearest === undefined ? "use --all to see all settings" : `did you mean ${nearest}?`;
      throw new CommandError(`unknown ${wanted.type} setting "${unknown}"; ${hint}`);
    }
    const isWanted = patternOf(args.words);
    const isAll = args.has("--all") || args.words.length > 0;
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

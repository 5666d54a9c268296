import { describeConfigs } from "../../../../clients/node/src/admin/configs.ts";
import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import type { DescribedTopic } from "../../../../clients/node/src/admin/topics.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { Complaint } from "../../frame/exit-codes.ts";

export type KnownTopic = DescribedTopic & { readonly configs: Readonly<Record<string, string>> };

/** Describes a source topic, including the settings that were set on it. */
export async function knownTopic(requests: AdminRequests, name: string): Promise<KnownTopic> {
  const [[found], [described]] = await Promise.all([
    describeTopics(requests, [name]),
    describeConfigs(requests, [{ type: "topic", name }]),
  ]);
  const error = found?.error ?? described?.error ?? null;
  if (found === undefined || error !== null) throw error ?? new Complaint(`there is no ${name}`);
  const configs = (described?.configs ?? []).flatMap((config) =>
    config.source === "topic" && config.value !== null ? [[config.name, config.value]] : [],
  );
  return { ...found, configs: Object.fromEntries(configs) as KnownTopic["configs"] };
}

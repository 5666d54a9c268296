// A topic's Settings tab.

import {
  formatBytes,
  formatCount,
  formatDuration,
  mutate,
  Summary,
  useQuery,
} from "../../kit/index.ts";
import type { Setting } from "./settings-table.tsx";
import { SettingsTable } from "./settings-table.tsx";

const OWN_SOURCE = "DYNAMIC_TOPIC_CONFIG";

/** Says how long the topic keeps its records with these values. */
function retentionOf(valueOf: (name: string) => string): string {
  const policy = valueOf("cleanup.policy");
  const [ms, bytes] = [Number(valueOf("retention.ms")), Number(valueOf("retention.bytes"))];
  const limits = [
    ms >= 0 && `after ${formatDuration(ms)}`,
    bytes >= 0 && `when a partition exceeds ${formatBytes(bytes)}`,
  ].filter((limit) => limit && policy.includes("delete"));
  const rules = [
    policy.includes("compact") && "keeps only the last record of each key",
    limits.length > 0 && `deletes records ${limits.join(", or ")}`,
  ].filter(Boolean);
  return rules.join(", and ") || "keeps its records forever";
}

/** Returns a warning if a new value can delete records. Undefined stands for an unknown default. */
function dangerOf(valueOf: (name: string) => string, changed: string, value: string | undefined) {
  if (!/^(?:retention\.ms|retention\.bytes|cleanup\.policy)$/.test(changed)) return undefined;
  const existing = "This applies to existing records too, and you can't bring deleted ones back.";
  if (value === undefined) return `The cluster's default can keep fewer records. ${existing}`;
  const limitOf = (text: string): number => (Number(text) < 0 ? Infinity : Number(text));
  if (value === valueOf(changed) || limitOf(value) > limitOf(valueOf(changed))) return undefined;
  return `The topic then ${retentionOf((name) => (name === changed ? value : valueOf(name)))}. ${existing}`;
}

export function SettingsTab({ topic: topic_name }: { readonly topic: string }) {
  const query = useQuery("listKafkaTopicConfigs", { topic_name });
  const settings: readonly Setting[] | undefined = query.data?.data;
  const valueOf = (name: string): string =>
    settings?.find((each) => each.name === name)?.value ?? "-1";
  const own = settings?.filter(({ source }) => source === OWN_SOURCE).length ?? 0;
  return (
    <>
      {(settings || !query.error) && (
        <Summary
          detail={`It has ${own === 0 ? "no settings" : formatCount(own, "setting")} of its own, and takes the rest from the cluster.`}
        >
          {settings && `This topic ${retentionOf(valueOf)}.`}
        </Summary>
      )}
      <SettingsTable
        query={query}
        ownSource={OWN_SOURCE}
        needs="DescribeConfigs on the topic"
        danger={{ name: topic_name, of: (name, value) => dangerOf(valueOf, name, value) }}
        onSave={(name, value) => mutate("updateKafkaTopicConfig", { topic_name, name }, { value })}
        onReset={(name) => mutate("deleteKafkaTopicConfig", { topic_name, name })}
      />
    </>
  );
}

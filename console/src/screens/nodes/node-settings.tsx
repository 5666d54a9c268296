// A node's settings. A change applies to this node only.

import { mutate, useQuery } from "../../kit/index.ts";
import { SettingsTable } from "../topics/settings-table.tsx";

const dangerOf = (setting: string): string | undefined =>
  /^log\.(?:retention\.ms|retention\.bytes|cleanup\.policy)$/.test(setting)
    ? "This can delete records on this node, in every topic that has no such setting of its own. You can't bring them back."
    : undefined;

export function NodeSettings({ id: broker_id }: { readonly id: number }) {
  return (
    <SettingsTable
      query={useQuery("listKafkaBrokerConfigs", { broker_id }, { everyMs: 30_000 })}
      ownSource="DYNAMIC_BROKER_CONFIG"
      needs="DescribeConfigs on the cluster"
      danger={{ name: `node ${broker_id}`, of: dangerOf }}
      onSave={(name, value) => mutate("updateKafkaBrokerConfig", { broker_id, name }, { value })}
      onReset={(name) => mutate("deleteKafkaBrokerConfig", { broker_id, name })}
    />
  );
}

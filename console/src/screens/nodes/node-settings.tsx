// A node's settings. A change applies to this node only.

import { mutate, useQuery } from "../../kit/index.ts";
import { SettingsTable } from "../topics/settings-table.tsx";

export function NodeSettings({ id: broker_id }: { readonly id: number }) {
  return (
    <SettingsTable
      query={useQuery("listKafkaBrokerConfigs", { broker_id }, { everyMs: 30_000 })}
      ownSource="DYNAMIC_BROKER_CONFIG"
      needs="DescribeConfigs on the cluster"
      onSave={(name, value) => mutate("updateKafkaBrokerConfig", { broker_id, name }, { value })}
      onReset={(name) => mutate("deleteKafkaBrokerConfig", { broker_id, name })}
    />
  );
}

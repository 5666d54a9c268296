// A node's settings.

import { Name, Table, useQuery } from "../../kit/index.ts";
import type { Node } from "./node-state.tsx";

export function NodeSettings({ node }: { readonly node: Node }) {
  const query = useQuery("listKafkaBrokerConfigs", { broker_id: node.node_id });
  return (
    <Table
      label="Settings"
      rows={query.data?.data}
      query={query}
      rowKey={(row) => row.name}
      text={(row) => row.name}
      columns={[
        { title: "Setting", cell: (row) => <Name>{row.name}</Name> },
        { title: "Value", cell: (row) => <Name>{row.value ?? ""}</Name> },
      ]}
    />
  );
}

// The screen "Nodes".

import { PageHeader } from "../../kit/index.ts";

export function NodesScreen() {
  return <PageHeader title="Nodes" />;
}

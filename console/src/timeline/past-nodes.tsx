// The screen "Nodes".

import { PageHeader } from "../kit/index.ts";

export function PastNodes() {
  return <PageHeader title="Nodes" />;
}

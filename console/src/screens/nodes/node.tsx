// The screen "Node".

import { PageHeader } from "../../kit/index.ts";

export function NodeScreen() {
  return <PageHeader title="Node" />;
}

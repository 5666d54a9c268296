// The screen "Produce".

import { PageHeader } from "../../kit/index.ts";

export function ProduceScreen() {
  return <PageHeader title="Produce" />;
}

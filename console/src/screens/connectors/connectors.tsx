// The screen "Connectors".

import { PageHeader } from "../../kit/index.ts";

export function ConnectorsScreen() {
  return <PageHeader title="Connectors" />;
}

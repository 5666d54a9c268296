// The screen "API".

import { PageHeader } from "../../kit/index.ts";

export function ApiScreen() {
  return <PageHeader title="API" />;
}

// The screen "Quotas".

import { PageHeader } from "../../kit/index.ts";

export function QuotasScreen() {
  return <PageHeader title="Quotas" />;
}

// The screen "Overview".

import { PageHeader } from "../../kit/index.ts";

export function OverviewScreen() {
  return <PageHeader title="Overview" />;
}

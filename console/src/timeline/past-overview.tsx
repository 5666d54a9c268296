// The screen "Overview".

import { PageHeader } from "../kit/index.ts";

export function PastOverview() {
  return <PageHeader title="Overview" />;
}

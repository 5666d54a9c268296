// The screen "Topics".

import { PageHeader } from "../../kit/index.ts";

export function TopicsScreen() {
  return <PageHeader title="Topics" />;
}

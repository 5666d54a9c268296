// The screen "Group".

import { PageHeader } from "../kit/index.ts";

export function PastGroup() {
  return <PageHeader title="Group" />;
}

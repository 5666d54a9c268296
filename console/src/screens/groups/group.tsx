// The screen "Group".

import { PageHeader } from "../../kit/index.ts";

export function GroupScreen() {
  return <PageHeader title="Group" />;
}

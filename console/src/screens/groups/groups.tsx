// The screen "Groups".

import { PageHeader } from "../../kit/index.ts";

export function GroupsScreen() {
  return <PageHeader title="Groups" />;
}

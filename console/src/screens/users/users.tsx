// The screen "Users".

import { PageHeader } from "../../kit/index.ts";

export function UsersScreen() {
  return <PageHeader title="Users" />;
}

// The screen "ACLs".

import { PageHeader } from "../../kit/index.ts";

export function AclsScreen() {
  return <PageHeader title="ACLs" />;
}

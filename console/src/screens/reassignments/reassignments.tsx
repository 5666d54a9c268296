// The screen "Reassignments".

import { PageHeader } from "../../kit/index.ts";

export function ReassignmentsScreen() {
  return <PageHeader title="Reassignments" />;
}

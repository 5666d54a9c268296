// The screen "History".

import { PageHeader } from "../../kit/index.ts";

export function HistoryScreen() {
  return <PageHeader title="History" />;
}

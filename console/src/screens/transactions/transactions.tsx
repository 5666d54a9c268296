// The screen "Transactions".

import { PageHeader } from "../../kit/index.ts";

export function TransactionsScreen() {
  return <PageHeader title="Transactions" />;
}

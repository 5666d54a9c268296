// Produce: accepted batches, error codes for rejected ones, and duplicates.

import type { ApiScenarios } from "../scenario.ts";
import { addressed } from "./00-produce/partitions.ts";
import { idempotent, transactional } from "./00-produce/idempotent.ts";
import { bad } from "./00-produce/rejected.ts";
import { configured, good } from "./00-produce/accepted.ts";
import { inTransactions } from "./27-markers.ts";

export const produceScenarios: ApiScenarios = {
  api: "Produce",
  scenarios: [
    ...good,
    ...addressed,
    ...bad,
    ...configured,
    ...idempotent,
    ...transactional,
    ...inTransactions,
  ],
};

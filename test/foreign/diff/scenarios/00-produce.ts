// Produce: accepted batches, error codes for rejected ones, and duplicates.

import type { ApiScenarios } from "../scenario.ts";
import { addressed } from "./00-produce/addressed.ts";
import { idempotent, transactional } from "./00-produce/numbered.ts";
import { bad } from "./00-produce/refused.ts";
import { configured, good } from "./00-produce/taken.ts";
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

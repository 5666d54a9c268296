// Sends every API request bodies that are too short or too long.

import type { ApiScenarios, Body } from "../scenario.ts";
import { handlers } from "../../../../src/actors/front-door/handlers/index.ts";

/** The smallest body that still gets a response. */
const bodyOf = (api: string): Body => {
  if (api === "Produce") return { acks: 1 };
  if (api === "DescribeAcls") {
    return { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
  }
  return api === "DescribeTopicPartitions" ? { topics: [{ name: "~none" }] } : {};
};

export const malformed: readonly ApiScenarios[] = handlers
  .filter(({ name }) => name !== "ApiVersions")
  .map(({ name }) => ({
    api: name,
    scenarios: [
      {
        name: "bodies of the wrong length",
        steps: [
          { body: bodyOf(name) },
          { body: bodyOf(name), tail: "00", connection: "a" },
          { body: bodyOf(name), tail: "00000000000000000000", connection: "b" },
          { body: bodyOf(name), cut: 1, connection: "c" },
          { body: bodyOf(name), cut: 2, connection: "d" },
          { body: bodyOf(name) },
        ],
      },
    ],
  }));

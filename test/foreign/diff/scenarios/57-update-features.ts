// UpdateFeatures, ElectLeaders and UnregisterBroker on a single broker.

import type { ApiScenarios, Step } from "../scenario.ts";
import { one } from "../scenario.ts";

type Update = readonly [feature: string, level: number, upgradeType: number];

const updates = (...all: readonly Update[]) => ({
  featureUpdates: all.map(([feature, maxVersionLevel, upgradeType]) => ({
    feature,
    maxVersionLevel,
    upgradeType,
    allowDowngrade: upgradeType !== 1,
  })),
});

const finalized: Step = { api: "ApiVersions", version: 4, body: {} };

export const updateFeaturesScenarios: ApiScenarios = {
  api: "UpdateFeatures",
  scenarios: [
    {
      name: "downgrade and upgrade",
      steps: [
        { body: updates(["group.version", 0, 2]) },
        finalized,
        { body: updates(["group.version", 1, 1]) },
        finalized,
        { body: updates(["group.version", 1, 1]) },
      ],
    },
    {
      name: "validateOnly",
      versions: [1, 2],
      steps: [{ body: { ...updates(["group.version", 0, 3]), validateOnly: true } }, finalized],
    },
    one("nothing", updates()),
    one("a downgrade with the upgrade type", updates(["group.version", 0, 1]), {
      versions: [1, 2],
    }),
    one("an upgrade with the downgrade type", updates(["group.version", 2, 2])),
    one("a negative level", updates(["group.version", -1, 2])),
    one("too high", updates(["metadata.version", 99, 1])),
    one("too low", updates(["metadata.version", 7, 2])),
    one("too low, with an unsafe downgrade", updates(["metadata.version", 7, 3]), {
      versions: [1, 2],
    }),
    one("unknown", updates(["no.version", 1, 1])),
    one("one valid and one invalid update", updates(["group.version", 0, 2], ["no.version", 1, 1])),
    one("upgrade type 0", updates(["group.version", 1, 0]), { versions: [1, 2] }),
    one("an unknown upgrade type", updates(["group.version", 1, 9]), { versions: [1, 2] }),
  ],
};

const elect = (topic: string, partitions: readonly number[], electionType = 0) => ({
  electionType,
  topicPartitions: [{ topic, partitions }],
});

export const electLeadersScenarios: ApiScenarios = {
  api: "ElectLeaders",
  scenarios: [
    {
      name: "elections",
      topics: { a: { partitions: 2 } },
      steps: [
        { body: elect("~a", [0, 1]) },
        { body: elect("~a", [0], 1) },
        { body: elect("~a", [0, 7]) },
        { body: elect("~none", [0]) },
        { body: { topicPartitions: [] } },
        { body: { topicPartitions: null } },
      ],
    },
  ],
};

export const unregisterBrokerScenarios: ApiScenarios = {
  api: "UnregisterBroker",
  scenarios: [one("unknown", { brokerId: 77 }), one("a negative id", { brokerId: -1 })],
};

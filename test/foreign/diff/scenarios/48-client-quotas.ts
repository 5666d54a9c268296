// DescribeClientQuotas and AlterClientQuotas: valid and invalid requests. Each scenario uses its
// own names and removes any defaults that it sets.

import type { ApiScenarios, Body, Scenario, Step } from "../scenario.ts";

type Entity = Readonly<Record<string, string | null>>;
type Quotas = Readonly<Record<string, number | null>>;

const partsOf = (entity: Entity) =>
  Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName }));

const entry = (entity: Entity, quotas: Quotas): Body => ({
  entity: partsOf(entity),
  ops: Object.entries(quotas).map(([key, value]) => ({
    key,
    value: value ?? 0,
    remove: value === null,
  })),
});
const alter = (...entries: readonly Body[]): Step => ({
  api: "AlterClientQuotas",
  body: { entries, validateOnly: false },
});
const set = (entity: Entity, quotas: Quotas): Step => alter(entry(entity, quotas));

const EXACT = 0;
const DEFAULT = 1;
const ANY = 2;
type Filter = readonly (readonly [type: string, matchType: number, match?: string])[];
const describe = (filter: Filter, strict = false): Step => ({
  api: "DescribeClientQuotas",
  body: {
    components: filter.map(([entityType, matchType, match = null]) => ({
      entityType,
      matchType,
      match,
    })),
    strict,
  },
});
const ofUser = describe([["user", EXACT, "~u"]]);

const rates = { producer_byte_rate: 1e9, consumer_byte_rate: 2e9 };
const noRates = { producer_byte_rate: null, consumer_byte_rate: null };

/**
 * A client limited to one partition every two seconds creates eight. Later requests are rejected or
 * throttled.
 */
function changesOfTopics(version: number): Scenario {
  const clientId = `limited ${version}`;
  const topic = (name: string, numPartitions: number) => ({
    ...{ name, numPartitions, replicationFactor: 1, assignments: [], configs: [] },
  });
  const create = (name: string, partitions: number): Step => ({
    ...{
      clientId,
      connection: name,
      body: { topics: [topic(name, partitions)], timeoutMs: 9_000 },
    },
  });
  return {
    name: `over the quota, version ${version}`,
    versions: [version, version],
    steps: [
      set({ "client-id": clientId }, { controller_mutation_rate: 0.5 }),
      create("~a", 8),
      create("~b", 1),
      {
        ...{ api: "CreatePartitions", clientId, connection: "more" },
        body: { topics: [{ name: "~a", count: 9, assignments: null }], timeoutMs: 9_000 },
      },
      {
        ...{ api: "DeleteTopics", version: 5, clientId, connection: "less" },
        body: { topicNames: ["~a"], timeoutMs: 9_000 },
      },
      set({ "client-id": clientId }, { controller_mutation_rate: null }),
    ],
  };
}

export const clientQuotaScenarios: readonly ApiScenarios[] = [
  { api: "CreateTopics", scenarios: [5, 7].map(changesOfTopics) },
  {
    api: "AlterClientQuotas",
    scenarios: [
      {
        name: "users and clients",
        steps: [
          set({ user: "~u" }, rates),
          set({ user: "~u", "client-id": "~c" }, { request_percentage: 1234.5 }),
          set({ "client-id": "~c", user: "~u" }, { controller_mutation_rate: 0.25 }),
          set({ "client-id": "~c" }, { producer_byte_rate: 7e9 }),
          ofUser,
          describe([["user", EXACT, "~u"]], true),
          describe([["client-id", EXACT, "~c"]]),
          describe([
            ["client-id", EXACT, "~c"],
            ["user", ANY],
          ]),
          set({ user: "~u" }, { producer_byte_rate: 5e9, consumer_byte_rate: null }),
          ofUser,
          set({ user: "~u" }, noRates),
          set({ user: "~u" }, noRates),
          ofUser,
        ],
      },
      {
        name: "IP addresses",
        steps: [
          set({ ip: "10.1.2.3" }, { connection_creation_rate: 100 }),
          set({ ip: "fd00::1" }, { connection_creation_rate: 200 }),
          describe([["ip", ANY]]),
          set({ ip: "10.1.2.3" }, { connection_creation_rate: null }),
          set({ ip: "fd00::1" }, { connection_creation_rate: null }),
          describe([["ip", ANY]]),
        ],
      },
      {
        name: "defaults",
        steps: [
          set({ user: null }, rates),
          set({ user: "~u", "client-id": null }, rates),
          describe([["user", DEFAULT]]),
          describe([["client-id", DEFAULT]]),
          set({ user: null }, noRates),
          set({ user: "~u", "client-id": null }, noRates),
        ],
      },
      {
        name: "invalid entities",
        steps: [
          {},
          { user: "" },
          { nobody: "~u" },
          { "": "~u" },
          { ip: "10.0.0.1", user: "~u" },
          { ip: "" },
          { ip: "10.0.0.0/8" },
        ].map((entity) => set(entity as unknown as Entity, rates)),
      },
      {
        name: "invalid quotas",
        steps: [
          ...[0, -1, 0.5, 1e300, 1e18].map((value) =>
            set({ user: "~u" }, { producer_byte_rate: value }),
          ),
          ...[0, -0.5, 1e300].map((value) => set({ user: "~u" }, { request_percentage: value })),
          ...[0.5, 3e9].map((value) =>
            set({ ip: "10.9.9.9" }, { connection_creation_rate: value }),
          ),
          set({ user: "~u" }, { connection_creation_rate: 1 }),
          set({ ip: "10.9.9.9" }, { producer_byte_rate: 1 }),
          set({ user: "~u" }, { nonsense: 1 }),
          set({ user: "~u" }, { nonsense: null }),
          set({ user: "~u" }, {}),
          ofUser,
          describe([["ip", ANY]]),
        ],
      },
      {
        name: "duplicate entities and keys",
        steps: [
          alter(entry({ user: "~u" }, rates), entry({ user: "~u" }, { request_percentage: 50 })),
          ofUser,
          alter({
            entity: partsOf({ user: "~u" }),
            ops: [1, 2].map((value) => ({ key: "request_percentage", value, remove: false })),
          }),
          alter({
            entity: [...partsOf({ user: "~u" }), ...partsOf({ user: "~v" })],
            ops: [{ key: "request_percentage", value: 77, remove: false }],
          }),
          ofUser,
          describe([["user", EXACT, "~v"]]),
          set({ user: "~u" }, { ...noRates, request_percentage: null }),
          set({ user: "~v" }, { request_percentage: null }),
        ],
      },
      {
        name: "mixed, empty and validateOnly requests",
        steps: [
          alter(entry({ user: "~u" }, rates), entry({ user: "~v" }, { nonsense: 1 })),
          ofUser,
          alter(),
          {
            api: "AlterClientQuotas",
            body: { entries: [entry({ user: "~w" }, rates)], validateOnly: true },
          },
          describe([["user", EXACT, "~w"]]),
        ],
      },
    ],
  },
];

// CreateAcls, DescribeAcls and DeleteAcls with an authorizer: valid and invalid requests.

import type { ApiScenarios, Body, Step } from "../scenario.ts";

const acl = {
  resourceType: 2,
  resourceName: "~a",
  resourcePatternType: 3,
  principal: "User:a",
  host: "*",
  operation: 3,
  permissionType: 3,
};
const any = {
  resourceTypeFilter: 1,
  resourceNameFilter: "~a",
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};
const codes = [0, 1, 2, 3, 4, 5, 7, 8, 15, 16, -1];

const create = (...acls: readonly Body[]): Step => ({
  api: "CreateAcls",
  body: { creations: acls.map((each) => ({ ...acl, ...each })) },
});
const describe = (filter: Body = {}): Step => ({
  api: "DescribeAcls",
  body: { ...any, ...filter },
});
const remove = (...filters: readonly Body[]): Step => ({
  api: "DeleteAcls",
  body: { filters: filters.map((each) => ({ ...any, ...each })) },
});

const some = create(
  {},
  { operation: 4, permissionType: 2 },
  { resourcePatternType: 4, principal: "User:*" },
  { resourceType: 3, host: "10.0.0.1" },
  {},
);

const world = "acls";

export const aclScenarios: readonly ApiScenarios[] = [
  {
    api: "CreateAcls",
    world,
    scenarios: [
      { name: "creating the same ACLs twice", steps: [some, some, describe()] },
      {
        name: "invalid ACLs",
        steps: [
          create({ resourceName: "" }, {}),
          create({ resourceType: 4 }, { resourceType: 4, resourceName: "kafka-cluster" }),
          ...["", "a", "User:", ":a", "User:a:b"].map((principal) => create({ principal })),
          ...["", "nowhere", "10.0.0.0/8"].map((host) => create({ host })),
          describe(),
        ],
      },
      { name: "each resource type", steps: codes.map((resourceType) => create({ resourceType })) },
      {
        name: "each pattern type",
        steps: codes.map((resourcePatternType) => create({ resourcePatternType })),
      },
      { name: "each operation", steps: codes.map((operation) => create({ operation })) },
      {
        name: "each permission type",
        steps: codes.map((permissionType) => create({ permissionType })),
      },
    ],
  },
  {
    api: "DescribeAcls",
    world,
    scenarios: [
      {
        name: "by each field",
        steps: [
          some,
          ...codes.map((resourceTypeFilter) => describe({ resourceTypeFilter })),
          ...codes.map((patternTypeFilter) => describe({ patternTypeFilter })),
          ...codes.map((operation) => describe({ operation })),
          ...codes.map((permissionType) => describe({ permissionType })),
          ...["User:a", "a", "", "User:*"].map((principalFilter) => describe({ principalFilter })),
          ...["*", "", "10.0.0.1"].map((hostFilter) => describe({ hostFilter })),
          describe({ resourceNameFilter: "~ab", patternTypeFilter: 2 }),
        ],
      },
    ],
  },
  {
    api: "DeleteAcls",
    world,
    scenarios: [
      {
        name: "overlapping filters",
        steps: [some, remove({ operation: 4 }, {}, { resourceTypeFilter: 3 }), describe()],
      },
      {
        name: "invalid filters",
        steps: [
          some,
          ...codes.map((resourceTypeFilter) => remove({ resourceTypeFilter, operation: 9 })),
          ...codes.map((patternTypeFilter) => remove({ patternTypeFilter, operation: 9 })),
          ...codes.map((operation) => remove({ operation, hostFilter: "nowhere" })),
          ...codes.map((permissionType) => remove({ permissionType, operation: 9 })),
          describe(),
        ],
      },
    ],
  },
];

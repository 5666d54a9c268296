// SCRAM credentials: valid and invalid requests to alter and describe them.

import type { ApiScenarios, Body, Step } from "../scenario.ts";

const salt = new TextEncoder().encode("salt");
const saltedPassword = new Uint8Array(32).fill(7);

const set = (...users: readonly Body[]): Step => ({
  api: "AlterUserScramCredentials",
  body: {
    deletions: [],
    upsertions: users.map((user) => ({
      ...{ name: "~a", mechanism: 1, iterations: 4096, salt, saltedPassword },
      ...user,
    })),
  },
  settles: true,
});
const remove = (...users: readonly Body[]): Step => ({
  api: "AlterUserScramCredentials",
  body: { upsertions: [], deletions: users.map((user) => ({ name: "~a", mechanism: 1, ...user })) },
  settles: true,
});
const describe = (...names: readonly string[]): Step => ({
  api: "DescribeUserScramCredentials",
  body: { users: names.map((name) => ({ name })) },
});

export const scramScenarios: readonly ApiScenarios[] = [
  {
    api: "AlterUserScramCredentials",
    scenarios: [
      {
        name: "create, change and delete",
        steps: [
          set({}, { name: "~b", mechanism: 2, saltedPassword: new Uint8Array(64) }),
          set({ iterations: 8192 }),
          set({ mechanism: 2, saltedPassword: new Uint8Array(64) }),
          describe("~a", "~b", "~c"),
          remove({}, { name: "~b" }, { name: "~c" }),
          describe("~a", "~b"),
          remove({ mechanism: 2 }, { name: "~b", mechanism: 2 }),
          describe("~a", "~b"),
        ],
      },
      {
        name: "invalid credentials",
        steps: [
          ...[0, 3, -1].flatMap((mechanism) => [set({ mechanism }), remove({ mechanism })]),
          ...[0, 4095, 16_384, 16_385, -1].map((iterations) => set({ iterations })),
          ...[set({ name: "" }), remove({ name: "" })],
          set({}, {}),
          set({}, { mechanism: 2 }),
          set({ salt: new Uint8Array(0) }),
          set({ saltedPassword: new Uint8Array(0) }),
          set(),
          remove({}),
        ],
      },
    ],
  },
  {
    api: "DescribeUserScramCredentials",
    scenarios: [
      {
        name: "selected users",
        steps: [
          set({}, { name: "~b" }),
          describe("~a"),
          describe("~b", "~a"),
          describe("~a", "~a"),
          describe("~c", "~a"),
          remove({}, { name: "~b" }),
        ],
      },
    ],
  },
];

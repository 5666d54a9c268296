// ApiVersions, and requests with unsupported API keys, versions or headers.

import { apis } from "../../../../protocol/src/kafka/api-keys.ts";
import { handlers } from "../../../../src/actors/front-door/handlers/index.ts";
import type { ApiScenarios, Step } from "../scenario.ts";
import { each } from "../scenario.ts";

const names = ["", "a", "a-b.c", "-a", "a-", "a b", "a_b", ".", "ä", "x".repeat(200)];

const hex = (value: number, bytes: number): string =>
  BigInt.asUintN(bytes * 8, BigInt(value))
    .toString(16)
    .padStart(bytes * 2, "0");

/** A request header with a one-letter client id, followed by `body`. */
const header = (key: number, version: number, body = ""): string =>
  `${hex(key, 2)}${hex(version, 2)}00000007000178${body}`;

const ask = (key: number, version: number): Step => ({
  raw: header(key, version),
  version: 0,
  connection: `${key} ${version}`,
});

const served = new Map(handlers.map((handler) => [handler.apiKey, handler.versions]));
const beyond = [...served].flatMap(([key, [min, max]]) =>
  key === 18
    ? []
    : [ask(key, max + 1), ask(key, 32_767), ask(key, -1), ...(min > 0 ? [ask(key, min - 1)] : [])],
);
/** API keys that were removed, belong to other listeners, or don't exist. */
const unknownKeys = [
  4, 5, 6, 7, 52, 53, 54, 56, 58, 59, 62, 63, 67, 70, 73, 95, 999, 32_767, -1, -32_768,
];

export const apiVersionsScenarios: ApiScenarios = {
  api: "ApiVersions",
  scenarios: [
    {
      name: "supported APIs",
      steps: [{ body: { clientSoftwareName: "diff", clientSoftwareVersion: "1" } }],
    },
    each(
      "client software names",
      names,
      (clientSoftwareName) => ({ clientSoftwareName, clientSoftwareVersion: "1" }),
      {
        versions: [3, 4],
      },
    ),
    each(
      "client software versions",
      names,
      (clientSoftwareVersion) => ({ clientSoftwareName: "a", clientSoftwareVersion }),
      {
        versions: [3, 4],
      },
    ),
    {
      name: "unsupported versions",
      versions: [0, 0],
      steps: [5, 6, 100, 32_767, -1, -32_768].map((version) => ({
        raw: header(18, version, "00"),
        version: 0,
      })),
    },
    { name: "unsupported versions of other APIs", versions: [0, 0], steps: beyond },
    { name: "unknown API keys", versions: [0, 0], steps: unknownKeys.map((key) => ask(key, 0)) },
    {
      name: "API keys that Gofka doesn't support yet",
      versions: [0, 0],
      steps: apis
        .filter(({ key }) => !served.has(key) && !unknownKeys.includes(key))
        .map(({ key, request }) => ask(key, request.versions[1])),
    },
    {
      name: "bodies of the wrong length",
      steps: [
        { tail: "00" },
        { tail: "ffffffff", connection: "second" },
        { body: {}, connection: "third" },
      ],
    },
    {
      name: "headers",
      versions: [0, 0],
      steps: [
        "",
        "00",
        "0012",
        "00120000",
        "0012000000000007",
        "00120000000000070005",
        "0012000000000007ffff",
        "0012000000000007fffe",
      ].map((raw, at) => ({ raw, connection: String(at) })),
    },
  ],
};

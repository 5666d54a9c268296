// SaslHandshake and SaslAuthenticate, on a listener that requires a login. Connections whose names
// start with "bare" begin unauthenticated. All others are logged in as admin.

import type { ApiScenarios, Step } from "../scenario.ts";

const world = "logins";
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

const mechanisms = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "GSSAPI", "plain", ""];

/** Uses a new connection for each login, because a failed login closes the connection. */
function logins(mechanism: string, tokens: readonly (readonly string[])[]): readonly Step[] {
  return tokens.flatMap((messages, at) => {
    const connection = `bare ${at}`;
    const choose = { api: "SaslHandshake", version: 1, connection, body: { mechanism } };
    return [
      choose,
      ...messages.map((text) => ({ connection, body: { authBytes: bytesOf(text) } })),
    ];
  });
}

export const loginScenarios: readonly ApiScenarios[] = [
  {
    api: "SaslHandshake",
    world,
    scenarios: [
      {
        name: "mechanisms",
        steps: mechanisms.map((mechanism) => ({
          connection: `bare ${mechanism}`,
          body: { mechanism },
        })),
      },
      { name: "after the login", steps: [{ body: { mechanism: "PLAIN" } }] },
      {
        name: "other requests before the handshake",
        steps: ["Metadata", "SaslAuthenticate", "ListGroups"].map((api) => ({
          api,
          connection: `bare ${api}`,
        })),
      },
    ],
  },
  {
    api: "SaslAuthenticate",
    world,
    scenarios: [
      {
        name: "PLAIN",
        steps: logins("PLAIN", [
          ["\0alice\0hers"],
          ["alice\0alice\0hers"],
          ["\0alice\0his"],
          ["\0nobody\0hers"],
          ["admin\0alice\0hers"],
          ["\0\0hers"],
          ["\0alice\0"],
          ["alice"],
          ["\0alice\0hers\0more"],
          [""],
        ]),
      },
      {
        name: "SCRAM",
        steps: logins("SCRAM-SHA-256", [
          ["n,,n=nobody,r=abc", "c=biws,r=abc,p=AAAA"],
          ["n,,n=nobody,r=abc", "nonsense"],
          ["n,a=admin,n=nobody,r=abc"],
          ["n,,n=nobody,r=abc,tokenauth=true", "c=biws,r=abc,p=AAAA"],
          ["p=tls-unique,,n=nobody,r=abc"],
          ["nonsense"],
          [""],
        ]),
      },
      { name: "after the login", steps: [{ body: { authBytes: bytesOf("\0alice\0hers") } }] },
    ],
  },
];

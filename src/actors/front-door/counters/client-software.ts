// Which clients are connected: libraries and their versions, by listener. They call themselves what they like, so
// that only so many are told apart.

import { OTHERS } from "./count-table.ts";

const KINDS_MAX = 50;

export type ClientSoftware = {
  readonly listener: string;
  /** `unknown` for clients that do not say. */
  readonly name: string;
  readonly version: string;
  readonly connections: number;
};

type Connection = {
  readonly facts: { readonly listener: string };
  /** Name and version, with a space between them. */
  readonly clientSoftware: string | undefined;
};

export function clientSoftwareOf(connections: Iterable<Connection>): readonly ClientSoftware[] {
  const counts = new Map<string, ClientSoftware>();
  for (const { facts, clientSoftware = "unknown unknown" } of connections) {
    const { listener } = facts;
    const isKept = counts.size < KINDS_MAX || counts.has(`${listener} ${clientSoftware}`);
    const software = isKept ? clientSoftware : `${OTHERS} ${OTHERS}`;
    const key = `${listener} ${software}`;
    const [name = "", version = ""] = software.split(" ");
    const known = counts.get(key)?.connections ?? 0;
    counts.set(key, { listener, name, version, connections: known + 1 });
  }
  return [...counts.values()];
}

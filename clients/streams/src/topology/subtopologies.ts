// The parts of a topology that share nothing but topics. A task runs one of them for one partition number.

import type { Topology } from "./topology.ts";

export type Subtopology = {
  readonly id: number;
  /** In the order in which they were added. */
  readonly nodes: readonly string[];
  readonly isGlobal: boolean;
};

/** Numbered in the order of their first nodes, those of global stores too. */
export function subtopologiesOf(topology: Topology): Subtopology[] {
  const rooms = new Rooms();
  for (const node of topology.nodes.values()) {
    rooms.roomOf(node.name);
    if (node.kind === "source") continue;
    for (const parent of node.parents) rooms.join(node.name, parent);
  }
  const globals = new Set(topology.globalStores.map(({ store }) => store.name));
  for (const [store, users] of usersOfStores(topology)) {
    if (globals.has(store)) continue;
    for (const user of users) rooms.join(users[0]!, user);
  }
  const globalRooms = new Set(topology.globalStores.map(({ source }) => rooms.roomOf(source)));
  const inOrder = new Set([...topology.nodes.keys()].map((name) => rooms.roomOf(name)));
  return [...inOrder].map((room, id) => ({
    id,
    nodes: [...topology.nodes.keys()].filter((name) => rooms.roomOf(name) === room),
    isGlobal: globalRooms.has(room),
  }));
}

function usersOfStores(topology: Topology): Map<string, string[]> {
  const users = new Map<string, string[]>();
  for (const node of topology.nodes.values()) {
    if (node.kind !== "processor") continue;
    for (const store of node.stores) users.set(store, [...(users.get(store) ?? []), node.name]);
  }
  return users;
}

/** Who is joined to whom, by way of whomever. */
class Rooms {
  readonly #next = new Map<string, string>();

  roomOf(name: string): string {
    let room = name;
    for (let next = this.#next.get(room); next !== undefined; next = this.#next.get(room))
      room = next;
    return room;
  }

  join(one: string, other: string): void {
    const [from, to] = [this.roomOf(one), this.roomOf(other)];
    if (from !== to) this.#next.set(from, to);
  }
}

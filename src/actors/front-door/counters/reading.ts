// Adds up the counters of a node's workers for metrics.

import { Histogram, HISTOGRAM_CELLS, ZEROS_AT } from "../../../base/histogram.ts";
import type { TableReading } from "./count-table.ts";
import { apiCell, apiHistogram, listenerCell, OTHERS, topicCell, userCell } from "./count-table.ts";

/** One worker's counters, in a form that can be sent to another thread. */
export type CountersReading = {
  readonly listeners: TableReading;
  readonly topics: TableReading;
  readonly apis: TableReading;
  readonly users: TableReading;
  readonly clients: TableReading;
};

type Counts<Cell> = { readonly [K in keyof Cell]: number };
export type TopicCounts = Counts<typeof topicCell>;
export type ListenerCounts = Counts<typeof listenerCell>;
export type UserCounts = Counts<typeof userCell>;

/** Counts for one API on one listener. */
export class ApiCounts {
  readonly listener: string;
  readonly apiKey: number;
  readonly #cells: Float64Array;

  constructor(listener: string, apiKey: number, cells: Float64Array) {
    this.listener = listener;
    this.apiKey = apiKey;
    this.#cells = cells;
  }

  /** Adds the counts of the same API on another listener or worker. */
  plus(other: ApiCounts): ApiCounts {
    const cells = this.#cells.map((count, at) => count + other.#cells[at]!);
    return new ApiCounts(this.listener, this.apiKey, cells);
  }

  get responseBytes(): number {
    return this.#cells[apiCell.responseBytes]!;
  }

  requests(version: number): number {
    return this.#cells[apiCell.firstVersion + version]!;
  }

  errors(errorCode: number): number {
    return this.#cells[apiCell.noError + errorCode]!;
  }

  get requestBytes(): Histogram {
    return new Histogram(this.#histogram("requestBytes"));
  }

  /** Throttle time in microseconds. Requests that weren't throttled are included as 0. */
  get throttled(): Histogram {
    const cells = this.#histogram("throttledUs");
    cells[ZEROS_AT]! += this.requestBytes.count - new Histogram(cells).count;
    return new Histogram(cells);
  }

  /**
   * Request time in microseconds. Requests that didn't wait have a queue and remote time of 0.
   */
  time(part: "totalUs" | "queueUs" | "remoteUs" | "localUs"): Histogram {
    const cells = this.#histogram(part);
    const atOnce = this.#histogram("atOnceUs");
    if (part === "queueUs" || part === "remoteUs") {
      const { count } = new Histogram(atOnce);
      cells[ZEROS_AT]! += count;
    } else {
      for (const [at, count] of atOnce.entries()) cells[at]! += count;
    }
    return new Histogram(cells);
  }

  #histogram(name: keyof typeof apiHistogram): Float64Array {
    const at = apiHistogram[name];
    return this.#cells.slice(at, at + HISTOGRAM_CELLS);
  }
}

/** Sums each API's counts across listeners. */
export function overListeners(apis: readonly ApiCounts[]): readonly ApiCounts[] {
  const sums = new Map<number, ApiCounts>();
  for (const api of apis) sums.set(api.apiKey, sums.get(api.apiKey)?.plus(api) ?? api);
  return [...sums.values()];
}

export type NodeCounts = {
  readonly listeners: ReadonlyMap<string, ListenerCounts>;
  readonly topics: ReadonlyMap<string, TopicCounts>;
  readonly apis: readonly ApiCounts[];
  readonly users: ReadonlyMap<string, UserCounts>;
  /** `clientId` is null if the client didn't send one. */
  readonly clients: readonly (UserCounts & { user: string; clientId: string | null })[];
};

export function addUp(workers: readonly CountersReading[]): NodeCounts {
  const total = (table: keyof CountersReading) => sumOf(workers.map((worker) => worker[table]));
  return {
    listeners: new Map(
      total("listeners").map(([listener, cells]) => [listener, labelled(listenerCell, cells)]),
    ),
    topics: new Map(total("topics").map(([topic, cells]) => [topic, labelled(topicCell, cells)])),
    users: new Map(total("users").map(([user, cells]) => [user, labelled(userCell, cells)])),
    apis: total("apis").map(([name, cells]) => {
      const [listener, apiKey] = JSON.parse(name) as [string, number];
      return new ApiCounts(listener, apiKey, cells);
    }),
    clients: total("clients").map(([name, cells]) => {
      const both = name === OTHERS ? [OTHERS, OTHERS] : (JSON.parse(name) as unknown[]);
      const [user, clientId] = both as [string, string | null];
      return { user, clientId, ...labelled(userCell, cells) };
    }),
  };
}

/** Builds an unambiguous row name from two parts that can contain any characters. */
export function nameOf(first: string, second: string | number | null): string {
  return JSON.stringify([first, second]);
}

function sumOf(tables: readonly TableReading[]): [string, Float64Array][] {
  const sums = new Map<string, Float64Array>();
  for (const { names, cells: bytes } of tables) {
    const cells = new Float64Array(new Uint8Array(bytes).buffer);
    const width = cells.length / names.length;
    for (const [row, name] of names.entries()) {
      const own = cells.subarray(row * width, (row + 1) * width);
      if (own.every((count) => count === 0)) continue;
      const sum = sums.get(name);
      if (sum === undefined) sums.set(name, own);
      else for (let at = 0; at < width; at++) sum[at]! += own[at]!;
    }
  }
  return [...sums];
}

function labelled<Cell extends Readonly<Record<string, number>>>(
  places: Cell,
  cells: Float64Array,
): Counts<Cell> {
  const counts: Record<string, number> = {};
  for (const name in places) counts[name] = cells[places[name]!]!;
  return counts as Counts<Cell>;
}

// ------------------------------------------------------------ client software

const KINDS_MAX = 50;

export type ClientSoftware = {
  readonly listener: string;
  /** `unknown` if the client didn't report it. */
  readonly name: string;
  readonly version: string;
  readonly connections: number;
};

type Connection = {
  readonly facts: { readonly listener: string };
  /** Name and version, separated by a space. */
  readonly clientSoftware: string | undefined;
};

/**
 * Counts connections by listener, client library and version. Clients choose these names, so only
 * `KINDS_MAX` combinations are kept apart.
 */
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

// Collects client latency and per-thread CPU time during an operation, and prints them as a table.

import type { ChildProcess } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { BroadcastChannel } from "node:worker_threads";
import { CHANNEL } from "./longest-turn.ts";
import { answerOf } from "./outsiders.ts";

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)]!;

/** Returns each thread's CPU time in milliseconds. */
function threadTimes(): Map<string, number> {
  const times = new Map<string, number>();
  for (const id of readdirSync("/proc/self/task")) {
    const of = (file: string): string => readFileSync(`/proc/self/task/${id}/${file}`, "latin1");
    const name = id === String(process.pid) ? "main" : of("comm").trim();
    times.set(name, (times.get(name) ?? 0) + Number(of("schedstat").split(" ")[0]) / 1e6);
  }
  return times;
}

export class Figures {
  readonly #client: ChildProcess;
  readonly #turns = new BroadcastChannel(CHANNEL);
  readonly #columns = new Map<string, Map<string, number[]>>();

  /** `client` is a process that sends requests to the node continuously. */
  constructor(client: ChildProcess) {
    this.#client = client;
  }

  async watch(column: string, work: () => Promise<void>): Promise<void> {
    await answerOf(this.#client);
    await this.#longestTurnMs();
    const before = threadTimes();
    await work();
    this.note(column, "longest client wait", await answerOf<number>(this.#client));
    this.note(column, "longest turn", await this.#longestTurnMs());
    for (const [name, ms] of threadTimes()) {
      const spent = ms - (before.get(name) ?? 0);
      if (spent > 0.5) this.note(column, `CPU of ${name}`, spent);
    }
  }

  /** Returns the worker's longest turn since the previous call. */
  async #longestTurnMs(): Promise<number> {
    const answer = new Promise<number>((resolve) => {
      this.#turns.onmessage = ({ data }) => resolve(data as number);
    });
    this.#turns.postMessage("now");
    return await answer;
  }

  note(column: string, row: string, value: number): void {
    const rows = this.#columns.get(column) ?? new Map<string, number[]>();
    this.#columns.set(column, rows);
    rows.set(row, [...(rows.get(row) ?? []), value]);
  }

  print(): void {
    const columns = [...this.#columns];
    const names = new Set(columns.flatMap(([, rows]) => [...rows.keys()]));
    const format = (values: readonly number[] | undefined): string =>
      values === undefined
        ? ""
        : `${median(values).toFixed(1)} (${Math.min(...values).toFixed(1)})`;
    console.log("milliseconds: median (minimum)");
    console.log(`${"".padEnd(24)}${columns.map(([name]) => name.padStart(16)).join("")}`);
    for (const name of names) {
      const cells = columns.map(([, rows]) => format(rows.get(name)).padStart(16));
      console.log(`${name.padEnd(24)}${cells.join("")}`);
    }
  }

  close(): void {
    this.#turns.close();
  }
}

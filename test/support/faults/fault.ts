// Arms a fault in a node that runs in another process. The test writes a file that the node's
// threads check (worker-module.ts). The file is removed when the fault fires.

import { existsSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The environment variable that names the file. */
export const FAULT_VARIABLE = "GOFKA_TEST_FAULT_FILE";

export type Fault = {
  /** The fault fires on the next write to a path that contains this string. */
  readonly pathHas: string;
  readonly kind: "exception" | "assertion" | "silent end" | "hang" | "syncs hang";
  /** Duration of a worker's stall. */
  readonly forMs?: number;
  /** Named pipe (mkfifo) that hanging syncs block on until the fault is lifted. */
  readonly pipe?: string;
};

export class Faults {
  private readonly file: string;
  /** Environment for the node's process. */
  readonly env: Readonly<Record<string, string>>;
  readonly nodeOptions: readonly string[] = [
    "--import",
    new URL("./preload.ts", import.meta.url).href,
  ];

  constructor(directory: string) {
    this.file = join(directory, "fault.json");
    this.env = { [FAULT_VARIABLE]: this.file };
  }

  arm(fault: Fault): void {
    writeFileSync(`${this.file}.new`, JSON.stringify(fault));
    renameSync(`${this.file}.new`, this.file);
  }

  lift(): void {
    rmSync(this.file, { force: true });
  }

  get hasStruck(): boolean {
    return !existsSync(this.file);
  }
}

// Describes the benchmark machine and reads its resource usage from /proc, so that each row can
// name its bottleneck. Linux only.

import { readdirSync, readFileSync } from "node:fs";
import { cpus, release, totalmem } from "node:os";
import { machineCpuSeconds } from "./broker.ts";

export type MachineUsage = {
  readonly atSeconds: number;
  /** CPU time of all processes and the kernel. */
  readonly cpuSeconds: number;
  /** CPU time of kernel threads, mostly write-back and file system journaling. */
  readonly kernelThreadsCpuSeconds: number;
  /**
   * Time during which at least one process waited for a disk, or 0 if the kernel doesn't report it.
   */
  readonly diskWaitSeconds: number;
};

const ticksPerSecond = 100;
/** PID of the parent of all kernel threads. */
const KTHREADD = "2";

function textOf(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

function kernelThreadsCpuSeconds(): number {
  let ticks = 0;
  for (const pid of readdirSync("/proc")) {
    if (!/^\d+$/.test(pid)) continue;
    const stat = textOf(`/proc/${pid}/stat`);
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    if (fields[1] === KTHREADD) ticks += Number(fields[11]) + Number(fields[12]);
  }
  return ticks / ticksPerSecond;
}

export function machineUsage(): MachineUsage {
  const pressure = /^some .*total=(\d+)/m.exec(textOf("/proc/pressure/io"))?.[1] ?? "0";
  return {
    atSeconds: performance.now() / 1_000,
    cpuSeconds: machineCpuSeconds(),
    kernelThreadsCpuSeconds: kernelThreadsCpuSeconds(),
    diskWaitSeconds: Number(pressure) / 1e6,
  };
}

export type Machine = {
  readonly cores: number;
  readonly processor: string;
  readonly memoryGiB: number;
  readonly kernel: string;
  readonly node: string;
};

export function machine(): Machine {
  const cores = cpus();
  return {
    cores: cores.length,
    processor: cores[0]?.model ?? "unknown",
    memoryGiB: Math.round(totalmem() / 2 ** 30),
    kernel: release(),
    node: process.version,
  };
}

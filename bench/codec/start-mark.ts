// Imported first, so it runs after all modules are loaded but before any other is evaluated.

import { cpuMs } from "./cpu.ts";

export const loadedMs = cpuMs();

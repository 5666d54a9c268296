// Imported first: by now all files are loaded and none has been evaluated.

import { cpuMs } from "./cpu.ts";

export const loadedMs = cpuMs();

// Loaded before everything else in every thread of a node under test: worker threads that ask for
// src/start/worker-main.ts get worker-module.ts instead.

import { registerHooks } from "node:module";

const workerModule = new URL("./worker-module.ts", import.meta.url).href;

registerHooks({
  resolve: (specifier, context, next) =>
    specifier.endsWith("/src/start/worker-main.ts") && context.parentURL !== workerModule
      ? { url: workerModule, shortCircuit: true }
      : next(specifier, context),
});

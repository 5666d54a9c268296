// Preloaded in every thread of a node under test. Redirects imports of src/start/worker-main.ts to
// worker-module.ts.

import { registerHooks } from "node:module";

const workerModule = new URL("./worker-module.ts", import.meta.url).href;

registerHooks({
  resolve: (specifier, context, next) =>
    specifier.endsWith("/src/start/worker-main.ts") && context.parentURL !== workerModule
      ? { url: workerModule, shortCircuit: true }
      : next(specifier, context),
});

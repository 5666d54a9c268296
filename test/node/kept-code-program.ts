// Loads a script twice (the second load is a no-op), prints its result and whether there was new
// compiled code to cache, and then finishes its startup.
//
//   node kept-code-program.ts <folder> <name of the script>

import assert from "node:assert/strict";
import { startupFinished } from "../../src/runtime/threads/compile-cache.ts";
import { loadKept } from "../../src/library/kept-code.ts";

const [folder, name] = process.argv.slice(2);
const exported = loadKept(folder!, name!);
assert.equal(loadKept(folder!, name!), exported);
const greet = exported["greet"] as (whom: string) => string;
console.log(JSON.stringify({ said: greet("Ada"), isNew: startupFinished.hasSubscribers }));
startupFinished.publish(undefined);

// Generates clients/python/src/gofka/_protocol from the declarations in protocol/src/kafka: one module per
// client API, and one exception class per Kafka error. If test/python-protocol.test.ts reports stale files,
// run `node tools/python-protocol.ts`.

import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { renderErrors } from "./python-protocol/errors.ts";
import { pythonModules } from "./python-protocol/modules.ts";

const folder = join(import.meta.dirname, "../clients/python/src/gofka/_protocol");
/** Handwritten files in the same folder. */
const ours = new Set(["__init__.py", "_wire.py"]);

/** Expected contents by file name. */
export function renderedModules(): ReadonlyMap<string, string> {
  return new Map([...pythonModules(), ["broker_errors.py", renderErrors()]]);
}

/** Current contents by file name. */
export function presentModules(): ReadonlyMap<string, string> {
  const names = readdirSync(folder).filter((name) => name.endsWith(".py") && !ours.has(name));
  return new Map(names.map((name) => [name, readFileSync(join(folder, name), "utf8")]));
}

if (import.meta.main) {
  mkdirSync(folder, { recursive: true });
  const rendered = renderedModules();
  const present = presentModules();
  for (const name of present.keys()) if (!rendered.has(name)) rmSync(join(folder, name));
  for (const [name, text] of rendered) {
    if (present.get(name) === text) continue;
    writeFileSync(join(folder, name), text);
    console.log(`${name} written`);
  }
}

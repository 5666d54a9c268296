// One record through a client written in Python, sent and read back.

import { join } from "node:path";
import { findPython } from "../../../tools/python.ts";
import { must } from "../harness.ts";
import type { PythonClient } from "../python-packages.ts";
import { installPythonClients, pythonClients } from "../python-packages.ts";

const python = findPython();
const script = join(import.meta.dirname, "roundtrip.py");
let installed: Promise<string> | undefined;

/** Ours and others; none where there is no Python of at least 3.9. */
export const inPython: readonly ("gofka" | PythonClient)[] =
  python === undefined ? [] : ["gofka", ...pythonClients];

/** `settings`: in kafka-python's terms. */
export async function pythonRoundTrip(
  client: "gofka" | PythonClient,
  topic: string,
  settings: object,
): Promise<void> {
  installed ??= installPythonClients(python!, pythonClients);
  const words = [python!, "-B", script, client, topic, JSON.stringify(settings)];
  await must("env", [`PYTHONPATH=${await installed}`, ...words]);
}

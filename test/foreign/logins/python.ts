// Sends one record with a Python client and reads it back.

import { join } from "node:path";
import { findPython } from "../../../tools/python.ts";
import { must } from "../harness.ts";
import type { PythonClient } from "../python-packages.ts";
import { installPythonClients, pythonClients } from "../python-packages.ts";

const python = findPython();
const script = join(import.meta.dirname, "roundtrip.py");
let installed: Promise<string> | undefined;

/** The Python clients to test. Empty if Python 3.9 or later isn't installed. */
export const inPython: readonly ("gofka" | PythonClient)[] =
  python === undefined ? [] : ["gofka", ...pythonClients];

/** `settings` uses kafka-python's names. */
export async function pythonRoundTrip(
  client: "gofka" | PythonClient,
  topic: string,
  settings: object,
): Promise<void> {
  installed ??= installPythonClients(python!, pythonClients);
  const words = [python!, "-B", script, client, topic, JSON.stringify(settings)];
  await must("env", [`PYTHONPATH=${await installed}`, ...words]);
}

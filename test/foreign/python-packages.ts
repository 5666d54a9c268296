// Installs third-party Python clients into the run's scratch folder.

import { join } from "node:path";
import { must, scratch } from "./harness.ts";

const versions = {
  aiokafka: "0.14.0",
  "confluent-kafka": "2.16.2",
  "kafka-python": "3.0.13",
} as const;

export type PythonClient = keyof typeof versions;
export const pythonClients = Object.keys(versions) as readonly PythonClient[];

/** Installs the clients and returns the value for PYTHONPATH. */
export async function installPythonClients(
  python: string,
  clients: readonly PythonClient[],
): Promise<string> {
  const folder = join(scratch, "python-packages");
  const pip = ["-m", "pip", "install", "--quiet", "--disable-pip-version-check"];
  const packages = clients.map((client) => `${client}==${versions[client]}`);
  await must(python, [...pip, "--target", folder, ...packages], { timeoutMs: 300_000 });
  return folder;
}

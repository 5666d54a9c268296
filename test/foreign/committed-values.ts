// Reads committed records with kcat, which is independent of the clients under test.

import { must } from "./harness.ts";

export async function committedValues(bootstrap: string, topic: string): Promise<string[]> {
  const committed = ["-X", "isolation.level=read_committed"];
  const words = ["-b", bootstrap, "-C", "-t", topic, "-o", "beginning", "-e", "-q", ...committed];
  const read = await must("kcat", words, { timeoutMs: 60_000 });
  return read.split("\n").filter((value) => value !== "");
}

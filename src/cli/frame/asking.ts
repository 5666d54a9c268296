// One question on the terminal, and the line that is typed for an answer.

import { createInterface } from "node:readline";
import { Writable } from "node:stream";

/** Empty when the terminal is closed instead, by Ctrl-D. Ctrl-C ends the process as everywhere. */
export function ask(question: string, { isSecret = false } = {}): Promise<string> {
  const silence = new Writable({ write: (_chunk, _encoding, done) => done() });
  const output = isSecret ? silence : process.stderr;
  // First the terminal stops to show what is typed, then it is asked for.
  const lines = createInterface({ input: process.stdin, output, terminal: true, prompt: "" });
  process.stderr.write(question);
  return new Promise((resolve) => {
    const end = (line: string): void => {
      lines.removeAllListeners("close");
      lines.close();
      if (isSecret) process.stderr.write("\n");
      resolve(line);
    };
    lines.once("line", end);
    lines.once("close", () => end(""));
    lines.once("SIGINT", () => {
      lines.close();
      process.stderr.write("\n");
      process.kill(process.pid, "SIGINT");
    });
  });
}

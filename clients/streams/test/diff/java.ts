// Runs Kafka Streams in a child process. Results come back in the order of the cases.

import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";
import { classPath } from "../../../../bench/peer/kafka.ts";
import type { Case } from "./random-case.ts";
import type { JavaResult, CaseOutput } from "./written.ts";
import { writtenByJava } from "./written.ts";

const program = join(import.meta.dirname, "KafkaStreams.java");

export class KafkaStreams implements Disposable {
  readonly #process: ChildProcess;
  readonly #answers: AsyncIterator<string>;
  readonly #state = mkdtempSync(join(tmpdir(), "kafka-streams-"));

  constructor() {
    const jars = [classPath("kafka-streams-test-utils")].join(delimiter);
    const options = [
      "-Xmx512m",
      "-XX:+UseSerialGC",
      "-XX:TieredStopAtLevel=1",
      `-Dstate=${this.#state}`,
    ];
    const quiet = "-Dorg.slf4j.simpleLogger.defaultLogLevel=off";
    this.#process = spawn("java", [...options, quiet, "-cp", jars, program], {
      stdio: ["pipe", "pipe", "ignore"],
    });
    this.#answers = createInterface({ input: this.#process.stdout! })[Symbol.asyncIterator]();
  }

  /** Sends all cases up front, so that both processes stay busy. */
  async *run(cases: readonly Case[]): AsyncIterable<CaseOutput> {
    for (const { topology, inputs } of cases) {
      this.#process.stdin!.write(`${JSON.stringify({ topology, inputs })}\n`);
    }
    for (const { inputs } of cases) {
      const { value, done } = await this.#answers.next();
      if (done === true) throw new Error("java exited; run it manually to see why");
      yield writtenByJava(JSON.parse(value) as JavaResult, inputs.length);
    }
  }

  async runOne(one: Case): Promise<CaseOutput> {
    for await (const written of this.run([one])) return written;
    throw new Error("no answer");
  }

  [Symbol.dispose](): void {
    this.#process.stdin!.end();
    this.#process.kill();
    rmSync(this.#state, { recursive: true, force: true });
  }
}

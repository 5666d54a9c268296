// A reporter for Node's test runner that writes each file's total and covered line counts as JSON,
// for `tools/coverage.ts`.

import type { TestEvent } from "node:test/reporters";

export type FileLines = { readonly path: string; readonly lines: number; readonly run: number };

export default async function* coverageReporter(
  events: AsyncIterable<TestEvent>,
): AsyncGenerator<string> {
  for await (const event of events) {
    if (event.type !== "test:coverage") continue;
    const files: FileLines[] = event.data.summary.files.map((file) => ({
      path: file.path,
      lines: file.totalLineCount,
      run: file.coveredLineCount,
    }));
    yield JSON.stringify(files);
  }
}

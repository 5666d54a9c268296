// Mermaid output of topologies.

import assert from "node:assert/strict";
import { test } from "node:test";
import { StreamsBuilder, text } from "../src/index.ts";

test("toMermaid() draws topics, operators and stores", () => {
  const texts = { key: text, value: text };
  const builder = new StreamsBuilder();
  builder.stream(["words", "more words"], { ...texts, name: "in" }).to("copy", { name: "out" });
  const counts = builder.table("counts", { ...texts, name: "table", store: 'the "counts"' });
  const asked = builder.stream("asked", { ...texts, name: "questions" });
  asked.join(counts, () => "", { ...texts, name: "answer" }).to("answers", { name: "written" });
  assert.equal(
    builder.build().toMermaid(),
    `flowchart TD
  subgraph part1["sub-topology 1"]
    n4["table"]
    n5[("the #quot;counts#quot;")]
    n7["answer"]
  end
  n0(["words"])
  n1(["more words"])
  n2(["copy"])
  n3(["counts"])
  n6(["asked"])
  n8(["answers"])
  n0 --> n2
  n1 --> n2
  n3 --> n4
  n4 -.- n5
  n6 --> n7
  n7 -.- n5
  n7 --> n8
`,
  );
});

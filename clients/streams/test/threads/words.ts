// A topology module for threads to import, with queries for its store.

import { StreamsBuilder, int64, keyValueStore, text } from "../../src/index.ts";
import type { Streams } from "../../src/index.ts";

const counts = keyValueStore("counts", { key: text, value: int64 });

const builder = new StreamsBuilder();
builder
  .stream("words", { key: text, value: text })
  .peek(({ value }) => {
    if (value === "unspeakable") throw new Error("that word");
  })
  .groupByKey()
  .count({ store: "counts" })
  .toStream()
  .to("counts");

export default builder.build();

export const questions = {
  never: () => new Promise(() => {}),
  countOf: (app: Streams, word: string): number | undefined =>
    app.ask(counts, (store) => store.get(word)?.value),
};

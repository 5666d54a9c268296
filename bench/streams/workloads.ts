// The streams benchmark's topologies. KafkaStreamsApplication.java defines the same ones.

import { StreamsBuilder, bytes, int64, text, tumbling } from "../../clients/streams/src/index.ts";
import type { Topology } from "../../clients/streams/src/index.ts";

export type Workload = "map" | "word-count" | "windowed-count" | "table";

/** Called for each record that reaches the stores or the output. */
type Count = () => void;

const asText = { key: text, value: text };
const asCount = { key: text, value: int64 };

const builds: Readonly<Record<Workload, (builder: StreamsBuilder, count: Count) => void>> = {
  map(builder, count) {
    builder
      .stream("input", { key: bytes, value: text })
      .mapValues(({ value }) => value.toUpperCase(), { value: text })
      .peek(count)
      .to("output");
  },
  "word-count"(builder, count) {
    builder
      .stream("input", asText)
      .flatMapValues(({ value }) => value.split(" "), { value: text })
      .selectKey(({ value }) => value, { key: text })
      .repartition({ name: "words" })
      .peek(count)
      .groupByKey()
      .count({ store: "store" })
      .toStream()
      .to("output", asCount);
  },
  "windowed-count"(builder, count) {
    builder
      .stream("input", asText)
      .peek(count)
      .groupByKey()
      .windowedBy(tumbling("10s"))
      .count({ store: "store" })
      .toStream()
      .map(({ key, value }) => ({ key: key.key, value }), asCount)
      .to("output");
  },
  table(builder, count) {
    const table = builder.table("input", { key: text, value: bytes, store: "store" });
    table.toStream().peek(count);
  },
};

export function topologyOf(workload: Workload, count: Count = () => {}): Topology {
  const builder = new StreamsBuilder();
  builds[workload](builder, count);
  return builder.build();
}

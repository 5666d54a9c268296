// Named access to the rows of a meter's readings.

import { GROUP_CELLS, groupCell, numbersOf, PARTITION_CELLS, partitionCell } from "./cells.ts";
import type { GroupsReading, PartitionsReading } from "./messages.ts";

export { numbersOf };

type Named<Cell> = { readonly [K in Exclude<keyof Cell, "topic" | "group">]: number };

export type PartitionRow = Named<typeof partitionCell> & { readonly topic: string };
export type GroupRow = Named<typeof groupCell> & {
  readonly groupId: string;
  readonly topic: string;
};

class RowView {
  readonly #topics: readonly string[];
  readonly numbers: Float64Array;
  at = 0;

  constructor(topics: readonly string[], numbers: Float64Array) {
    this.#topics = topics;
    this.numbers = numbers;
  }

  get topic(): string {
    return this.#topics[this.numbers[this.at + partitionCell.topic]!]!;
  }
}
for (const [name, cell] of Object.entries(partitionCell)) {
  if (name === "topic") continue;
  Object.defineProperty(RowView.prototype, name, {
    get(this: RowView) {
      return this.numbers[this.at + cell];
    },
  });
}

/**
 * Doesn't allocate an object per row. There can be ten thousand rows, each read by many metrics.
 */
export class PartitionRows {
  readonly topics: readonly string[];
  readonly length: number;
  readonly #view: RowView;

  /** Takes one reading per worker. */
  constructor(readings: readonly PartitionsReading[]) {
    const { topics, numbers } = readings.length === 1 ? single(readings[0]!) : joined(readings);
    this.topics = topics;
    this.length = numbers.length / PARTITION_CELLS;
    this.#view = new RowView(topics, numbers);
  }

  /** Always returns the same object, repositioned on the row. Don't keep it. */
  at(index: number): PartitionRow {
    this.#view.at = index * PARTITION_CELLS;
    return this.#view as RowView & PartitionRow;
  }

  /** Returns the index of the row's topic in `topics`. */
  topicAt(index: number): number {
    return this.#view.numbers[index * PARTITION_CELLS + partitionCell.topic]!;
  }
}

type Table = { readonly topics: readonly string[]; readonly numbers: Float64Array };

function single({ topics, cells }: PartitionsReading): Table {
  return { topics, numbers: numbersOf(cells) };
}

/** Merges the topic lists, since several workers can have partitions of the same topic. */
function joined(readings: readonly PartitionsReading[]): Table {
  const places = new Map<string, number>();
  const bytes = readings.reduce((sum, { cells }) => sum + cells.length, 0);
  const numbers = new Float64Array(bytes / 8);
  let to = 0;
  for (const { topics, cells } of readings) {
    const own = topics.map((topic) => {
      const place = places.get(topic) ?? places.size;
      places.set(topic, place);
      return place;
    });
    const from = to;
    numbers.set(numbersOf(cells), from);
    to += cells.length / 8;
    for (let at = from + partitionCell.topic; at < to; at += PARTITION_CELLS) {
      numbers[at] = own[numbers[at]!]!;
    }
  }
  return { topics: [...places.keys()], numbers };
}

export function groupRows({ groups, topics, cells }: GroupsReading): readonly GroupRow[] {
  const numbers = numbersOf(cells);
  const rows: GroupRow[] = [];
  for (let at = 0; at < numbers.length; at += GROUP_CELLS) {
    const of = (cell: keyof typeof groupCell): number => numbers[at + groupCell[cell]]!;
    rows.push({
      groupId: groups[of("group")]!.groupId,
      topic: topics[of("topic")]!,
      partition: of("partition"),
      committedOffset: of("committedOffset"),
      endOffset: of("endOffset"),
      lag: of("lag"),
    });
  }
  return rows;
}

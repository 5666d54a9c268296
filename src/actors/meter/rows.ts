// Names for what a meter has read.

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

/** There may be ten thousand, and each is looked at for many metrics: no object is made for any of them. */
export class PartitionRows {
  readonly topics: readonly string[];
  readonly length: number;
  readonly #view: RowView;

  /** Of one or more workers. */
  constructor(readings: readonly PartitionsReading[]) {
    const { topics, numbers } = readings.length === 1 ? single(readings[0]!) : joined(readings);
    this.topics = topics;
    this.length = numbers.length / PARTITION_CELLS;
    this.#view = new RowView(topics, numbers);
  }

  /** Always the same object, which shows one row after another. */
  at(index: number): PartitionRow {
    this.#view.at = index * PARTITION_CELLS;
    return this.#view as RowView & PartitionRow;
  }

  /** The place of its topic in `topics`. */
  topicAt(index: number): number {
    return this.#view.numbers[index * PARTITION_CELLS + partitionCell.topic]!;
  }
}

type Table = { readonly topics: readonly string[]; readonly numbers: Float64Array };

function single({ topics, cells }: PartitionsReading): Table {
  return { topics, numbers: numbersOf(cells) };
}

/** Workers have partitions of the same topics. */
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

// The table of records that a search or the live tail has found.

import type { ComponentChildren } from "preact";
import type { KafkaRecord, RecordContent } from "../../api/operations.ts";
import type { Column, Query } from "../../kit/index.ts";
import {
  formatBytes,
  formatNumber,
  formatTime,
  Name,
  Notice,
  Table,
  Tag,
  Time,
  useOptionalParameter,
  visibleText,
} from "../../kit/index.ts";
import { MessageDetail } from "./detail.tsx";
import { formatPlace, parsePlace, placeTitle } from "./place.ts";
import type { Selection } from "./selection.ts";

/** Characters of a key or value in a row. No screen is wider. */
const CELL_LENGTH = 240;

function cellText({ format, text }: RecordContent): string {
  return (format === "hex" ? "0x" : "") + text.slice(0, CELL_LENGTH);
}

/** Beside an open record, the value needs the width more than its size does. */
function columnsFor(
  records: readonly KafkaRecord[],
  hasSize: boolean,
): readonly Column<KafkaRecord>[] {
  const hasDates = [records[0], records.at(-1)].some((record) =>
    formatTime(record?.timestamp).includes(" "),
  );
  const lastOffset = Math.max(0, ...records.slice(0, 100).map(({ offset }) => offset));
  const columns: Column<KafkaRecord>[] = [
    {
      ...{ title: "Time", width: hasDates ? 196 : 118, isOptional: true },
      cell: ({ timestamp }) => <Time ms={timestamp} precision="milliseconds" />,
    },
    {
      title: "Partition",
      isNumber: true,
      width: 70,
      isOptional: true,
      cell: (record) => record.partition_id,
    },
    {
      title: "Offset",
      isNumber: true,
      width: Math.max(72, 32 + 8 * formatNumber(lastOffset).length),
      isOptional: true,
      cell: ({ offset }) => formatNumber(offset),
    },
    {
      ...{ title: "Key", width: 124, grow: 1 },
      cell: ({ key }) =>
        key === null ? <span class="dim">null</span> : <Name>{cellText(key)}</Name>,
    },
    {
      ...{ title: "Value", width: 160, grow: 5 },
      cell: ({ value }) =>
        value === null ? (
          <Tag>tombstone</Tag>
        ) : (
          <span class="dim">
            <Name>{cellText(value)}</Name>
          </span>
        ),
    },
    {
      ...{ title: "Size", isNumber: true, width: 92, isOptional: true },
      cell: ({ value }) => <span class="dim">{formatBytes(value?.size)}</span>,
    },
  ];
  return hasSize ? columns : columns.slice(0, -1);
}

type Props = {
  readonly selection: Selection;
  readonly state: Pick<Query<unknown>, "error" | "failingSinceMs"> & {
    readonly records: readonly KafkaRecord[] | undefined;
    readonly notices: readonly string[];
  };
  readonly empty: ComponentChildren;
};

export function MessageList({ selection, state, empty }: Props) {
  const { records, notices, error, failingSinceMs } = state;
  const isOpen = useOptionalParameter("open") !== null;
  const detailOfKey = (key: string, preview: KafkaRecord | undefined) => {
    const place = parsePlace(key);
    return place && <MessageDetail key={key} {...{ selection, place, preview }} />;
  };
  return (
    <>
      {notices.map((notice) => (
        <Notice key={notice} tone="warn">
          {visibleText(notice)}
        </Notice>
      ))}
      <Table
        label="Messages"
        rows={records}
        query={{ data: records, error, failingSinceMs, refresh: () => {} }}
        needs="Read on the topic"
        rowKey={formatPlace}
        columns={columnsFor(records ?? [], !isOpen)}
        empty={empty}
        detailOfKey={detailOfKey}
        detailTitle={(key) => placeTitle(parsePlace(key)!)}
      />
    </>
  );
}

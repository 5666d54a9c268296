// A topic's Producers tab.

import type { TopicProducer } from "../../api/operations.ts";
import type { Column } from "../../kit/index.ts";
import {
  Button,
  Empty,
  formatCount,
  formatRanges,
  href,
  Name,
  PagedTable,
  Summary,
  Tag,
  Time,
  usePagedList,
} from "../../kit/index.ts";
import { ListNotices } from "./list-notices.tsx";

const columns: readonly Column<TopicProducer>[] = [
  {
    title: "Producer id",
    sort: "producer_id",
    width: 120,
    cell: (row) => row.producer_id,
  },
  {
    title: "Last record",
    sort: "last_timestamp_ms",
    width: 170,
    cell: (row) => <Time ms={row.last_timestamp_ms} />,
  },
  {
    title: "Transaction",
    sort: "open_partitions",
    width: 220,
    grow: 1,
    isOptional: true,
    cell: ({ transactional_id: id, open_partitions: open }) => (
      <>
        {open.length > 0 && <Tag tone="warn">open in {formatRanges(open)}</Tag>}{" "}
        {id === null ? open.length === 0 && <span class="dim">none</span> : <Name>{id}</Name>}
      </>
    ),
  },
  { title: "Partitions", isOptional: true, cell: (row) => formatRanges(row.partitions) },
  {
    title: "Epoch",
    isNumber: true,
    width: 80,
    isOptional: true,
    cell: (row) => row.producer_epoch,
  },
];

export function ProducersTab({ topic }: { readonly topic: string }) {
  const list = usePagedList(
    "listTopicProducers",
    { topic_name: topic },
    { defaultSort: "-last_timestamp_ms" },
  );
  const { producers_count: count = 0, open_transactions_count: open = 0 } = list.data ?? {};
  const detail = (
    <>
      Nodes remember only idempotent and transactional producers, for a day by default.{" "}
      {open > 0 && (
        <>
          Consumers that read committed records wait for{" "}
          <a href={href(["transactions"])}>open transactions</a>.
        </>
      )}
    </>
  );
  return (
    <>
      {(list.data || !list.error) && (
        <Summary detail={detail}>
          {list.data &&
            `${formatCount(count, "producer")} wrote to this topic recently${open > 0 ? `, with ${formatCount(open, "open transaction")}` : ""}.`}
        </Summary>
      )}
      <ListNotices notices={list.data?.notices} />
      <PagedTable
        label="Producers"
        list={list}
        columns={columns}
        rowKey={(row) => row.producer_id}
        needs="Read on the topic"
        empty={
          <Empty
            title="No recent producers"
            action={
              <Button writes href={href(["topics", topic, "produce"])}>
                Produce a record
              </Button>
            }
          />
        }
      />
    </>
  );
}

// Looks for transactions that no coordinator will end, and aborts them.

import { useState } from "preact/hooks";
import type { Column, ResponseOf } from "../../kit/index.ts";
import {
  Button,
  ConfirmDialog,
  Empty,
  formatCount,
  formatNumber,
  mutate,
  Name,
  Notice,
  Summary,
  Table,
  Time,
  toast,
  useQuery,
} from "../../kit/index.ts";

type Found = ResponseOf<"listHangingTransactions">;
type Transaction = Found["data"][number];

const skipReasons: Readonly<Record<string, string>> = {
  TOPIC_AUTHORIZATION_FAILED: "you need Read on the topic",
  LEADER_NOT_AVAILABLE: "there's no leader",
};

const partitionOf = (row: Transaction): string => `${row.topic_name}-${row.partition_id}`;

const columns: readonly Column<Transaction>[] = [
  { title: "Partition", cell: (row) => <Name>{partitionOf(row)}</Name> },
  {
    title: "Starts at offset",
    width: 120,
    isNumber: true,
    isOptional: true,
    cell: (row) => formatNumber(row.start_offset),
  },
  {
    title: "Last write",
    width: 180,
    isOptional: true,
    cell: (row) => <Time ms={row.last_timestamp_ms} />,
  },
  { title: "Producer id", isNumber: true, isOptional: true, cell: (row) => row.producer_id },
  {
    title: "Transactional id",
    isOptional: true,
    cell: (row) =>
      row.transactional_id === null ? (
        <span class="dim">Unknown</span>
      ) : (
        <Name>{row.transactional_id}</Name>
      ),
  },
];

export function Hanging() {
  // The search asks about every partition, so it doesn't repeat by itself.
  const query = useQuery("listHangingTransactions", {}, { everyMs: Infinity, timeoutMs: 120_000 });
  const [chosen, setChosen] = useState<Transaction | undefined>(undefined);
  const abortColumn: Column<Transaction> = {
    ...{ title: "Actions", hidesTitle: true, width: 96 },
    cell: (row) => (
      <Button
        writes
        isCompact
        kind="danger"
        label={`Abort in ${partitionOf(row)}`}
        onClick={() => setChosen(row)}
      >
        Abort
      </Button>
    ),
  };
  return (
    <>
      {query.data ? <FoundSummary found={query.data} /> : !query.error && <Summary />}
      <Table
        label="Hanging transactions"
        title="Unknown to their coordinator"
        actions={
          <Button isCompact onClick={query.refresh}>
            Search again
          </Button>
        }
        rows={query.data?.data}
        query={query}
        columns={[...columns, abortColumn]}
        rowKey={(row) => `${partitionOf(row)} ${row.producer_id}`}
        onOpen={setChosen}
        empty={
          <Empty icon="ok" title="Nothing to abort">
            A transaction hangs if it's open in a partition, has been idle for 15 minutes, and no
            coordinator is going to end it.
          </Empty>
        }
      />
      {chosen && <AbortDialog row={chosen} onClose={() => setChosen(undefined)} />}
    </>
  );
}

function FoundSummary({ found }: { readonly found: Found }) {
  const { data, skipped_partitions_count: skipped, skipped_errors: errors } = found;
  const checked = formatCount(found.checked_partitions_count, "partition");
  return (
    <>
      {data.length === 0 ? (
        <Summary tone="ok">No transactions hang in the {checked} checked.</Summary>
      ) : (
        <Summary
          tone="bad"
          detail={
            <>
              Consumers with <code>read_committed</code> can't read past a hanging transaction until
              you abort it.
            </>
          }
        >
          {formatCount(data.length, "transaction hangs", "transactions hang")} in the {checked}{" "}
          checked.
        </Summary>
      )}
      {skipped > 0 && (
        <Notice tone="warn">
          Skipped {formatCount(skipped, "partition")}:{" "}
          {errors.map((code) => skipReasons[code] ?? code).join("; ")}.
        </Notice>
      )}
    </>
  );
}

function AbortDialog({
  row,
  onClose,
}: {
  readonly row: Transaction;
  readonly onClose: () => void;
}) {
  const { topic_name, partition_id, producer_id, start_offset } = row;
  const abort = async (): Promise<void> => {
    await mutate("abortTransaction", {}, { topic_name, partition_id, producer_id, start_offset });
    toast(`Aborted the transaction in ${partitionOf(row)}.`);
  };
  return (
    <ConfirmDialog
      title="Abort a hanging transaction"
      action="Abort transaction"
      name={partitionOf(row)}
      onSubmit={abort}
      onClose={onClose}
    >
      <p>
        This discards the records that producer {producer_id} wrote to{" "}
        <Name>{partitionOf(row)}</Name> from offset {formatNumber(start_offset)} on. Its last record
        is from <Time ms={row.last_timestamp_ms} />. Other partitions aren't changed.
      </p>
      <Notice tone="warn">
        If the producer is still running, these writes are lost. A running transaction can look
        hanging if you may not describe its transactional id.
      </Notice>
    </ConfirmDialog>
  );
}

// The transactional ids that the coordinators know, and a tab that looks for hanging transactions.

import type { Column, ParametersOf, ResponseOf } from "../../kit/index.ts";
import {
  Button,
  Empty,
  formatCount,
  formatDuration,
  formatRanges,
  href,
  Loaded,
  Name,
  Notice,
  PagedTable,
  PageHeader,
  Properties,
  SelectField,
  Summary,
  Tabs,
  Tag,
  Time,
  usePagedList,
  useParameter,
  useQuery,
  visibleText,
} from "../../kit/index.ts";
import { Hanging } from "./hanging.tsx";

type List = ResponseOf<"listTransactions">;
type Transaction = List["data"][number];

const LONG_MS = 60_000;
const states = new Map([
  ["Ongoing", "Ongoing"],
  ["PrepareCommit", "Committing"],
  ["PrepareAbort", "Aborting"],
  ["PrepareEpochFence", "Fencing"],
  ["CompleteCommit", "Committed"],
  ["CompleteAbort", "Aborted"],
  ["Empty", "Empty"],
  ["Dead", "Dead"],
]);

const ageOf = ({ start_ms: startMs }: Transaction): number | null =>
  startMs === null ? null : Math.max(0, Date.now() - startMs);

function State({ of }: { readonly of: Transaction }) {
  const age = ageOf(of);
  return (
    <Tag tone={age === null ? undefined : age > LONG_MS ? "warn" : "ok"}>
      {states.get(of.state) ?? of.state}
    </Tag>
  );
}

const columns: readonly Column<Transaction>[] = [
  {
    title: "Transactional id",
    sort: "transactional_id",
    cell: (row) => <Name>{row.transactional_id}</Name>,
  },
  { title: "State", width: 104, sort: "state", cell: (row) => <State of={row} /> },
  { title: "Open for", isNumber: true, cell: (row) => formatDuration(ageOf(row)) },
  {
    title: "Producer id",
    isNumber: true,
    isOptional: true,
    sort: "producer_id",
    cell: (row) => row.producer_id,
  },
  {
    title: "Coordinator",
    width: 120,
    isOptional: true,
    cell: (row) => `Node ${row.coordinator_id}`,
  },
];

export function TransactionsScreen() {
  const [view] = useParameter("view");
  const isHanging = view === "hanging";
  const tabs = [
    { title: "All", href: href(["transactions"]), isCurrent: !isHanging },
    { title: "Hanging", href: href(["transactions"], { view: "hanging" }), isCurrent: isHanging },
  ];
  return (
    <>
      <PageHeader title="Transactions" />
      <Tabs label="Transactions" tabs={tabs} />
      {isHanging ? <Hanging /> : <Known />}
    </>
  );
}

function Known() {
  const [state, setState] = useParameter("state");
  const list = usePagedList(
    "listTransactions",
    (states.has(state) ? { state } : {}) as ParametersOf<"listTransactions">,
  );
  return (
    <>
      {list.data ? <KnownSummary list={list.data} /> : !list.error && <Summary />}
      {list.data?.unavailable_coordinators.map(({ node_id, message }) => (
        <Notice key={node_id} tone="warn">
          The transactions of node {node_id} are missing: {visibleText(message)}
        </Notice>
      ))}
      <PagedTable
        label="Transactions"
        list={list}
        columns={columns}
        rowKey={(row) => row.transactional_id}
        actions={
          <div class="row">
            <SelectField
              label="State"
              hidesLabel
              value={state}
              onChange={setState}
              options={[["", "All states"], ...states]}
            />
          </div>
        }
        detailTitle={(id) => <Name>{id}</Name>}
        detailOfKey={(id) => <Detail id={id} />}
        empty={
          state === "" ? (
            <Empty title="No transactions">
              A producer appears here once it starts with a <code>transactional.id</code>. You see
              only the ids that you may describe.
            </Empty>
          ) : (
            <Empty
              icon="search"
              title="No transactions are in this state"
              action={<Button onClick={() => setState("")}>Show all states</Button>}
            />
          )
        }
      />
    </>
  );
}

function KnownSummary({ list }: { readonly list: List }) {
  const { oldest_open: oldest, open_count: count } = list;
  const known = `The coordinators know ${formatCount(list.transactions_count, "transactional id")}.`;
  if (oldest === null)
    return (
      <Summary tone="ok" detail={known}>
        No transactions are open.
      </Summary>
    );
  const age = ageOf(oldest)!;
  const link = (
    <a href={href(["transactions"], { open: oldest.transactional_id })}>
      <Name>{oldest.transactional_id}</Name>
    </a>
  );
  return (
    <Summary
      tone={age > LONG_MS ? "warn" : "ok"}
      detail={
        <>
          Consumers with <code>read_committed</code> wait in its partitions until {link} ends.
        </>
      }
    >
      {formatCount(count, "transaction is", "transactions are")} open{count > 1 && ", the oldest"}{" "}
      for {formatDuration(age)}.
    </Summary>
  );
}

function Detail({ id }: { readonly id: string }) {
  const query = useQuery("getTransaction", { transactional_id: id });
  return (
    <Loaded query={query} what="this transaction" needs="Describe on the transactional id">
      {(found) => {
        const topics = [...Map.groupBy(found.partitions, (each) => each.topic_name)].map(
          ([topic, some]) => (
            <div key={topic}>
              <a href={href(["topics", topic])}>
                <Name>{topic}</Name>
              </a>{" "}
              {formatRanges(some.map((each) => each.partition_id))}
            </div>
          ),
        );
        const startMs = found.start_ms;
        const properties = {
          State: <State of={found} />,
          Started: startMs === null ? undefined : <Time ms={startMs} />,
          Timeout: (
            <>
              {formatDuration(found.timeout_ms)}
              {startMs !== null && (
                <>
                  , aborts at <Time ms={startMs + found.timeout_ms} />
                </>
              )}
            </>
          ),
          Producer: `${found.producer_id}, epoch ${found.producer_epoch}`,
          Coordinator: (
            <a href={href(["nodes", found.coordinator_id])}>Node {found.coordinator_id}</a>
          ),
          Partitions: topics.length === 0 ? "None" : topics,
        };
        return (
          <div class="padded">
            <Properties of={properties} />
          </div>
        );
      }}
    </Loaded>
  );
}

// Kafka Connect's connectors, with their tasks and failures.

import "./connectors.css";
import { useState } from "preact/hooks";
import type { Column, ResponseOf } from "../../kit/index.ts";
import {
  Button,
  CopyButton,
  Empty,
  formatCount,
  FormDialog,
  mutate,
  Name,
  PagedTable,
  PageHeader,
  Properties,
  Summary,
  Tag,
  toast,
  usePagedList,
  visibleText,
} from "../../kit/index.ts";

type List = ResponseOf<"listConnectors">;
type Connector = List["data"][number];

function State({ state }: { readonly state: string }) {
  const tone = state === "RUNNING" ? "ok" : state === "FAILED" ? "bad" : undefined;
  return <Tag tone={tone}>{visibleText(state.charAt(0) + state.slice(1).toLowerCase())}</Tag>;
}

const columns: readonly Column<Connector>[] = [
  { title: "Connector", sort: "connector_name", cell: (row) => <Name>{row.connector_name}</Name> },
  {
    title: "State",
    width: 104,
    sort: "state",
    cell: (row) => <State state={row.has_failed ? "FAILED" : row.state} />,
  },
  {
    title: "Tasks",
    width: 80,
    isNumber: true,
    cell: ({ tasks }) =>
      `${tasks.filter(({ state }) => state === "RUNNING").length} of ${tasks.length}`,
  },
  {
    title: "Type",
    width: 96,
    isOptional: true,
    sort: "type",
    cell: (row) => visibleText(row.type ?? "–"),
  },
  {
    title: "Class",
    isOptional: true,
    cell: (row) => (
      <span class="dim">
        <Name>{row.class_name?.split(".").at(-1) ?? "–"}</Name>
      </span>
    ),
  },
];

export function ConnectorsScreen() {
  const list = usePagedList("listConnectors", {});
  return (
    <>
      <PageHeader title="Connectors" />

      {list.data ? <ListSummary list={list.data} /> : !list.error && <Summary />}
      <PagedTable
        label="Connectors"
        list={list}
        columns={columns}
        rowKey={(row) => row.connector_name}
        needs="Describe on the cluster"
        detailTitle={(name) => <Name>{name}</Name>}
        detail={(row) => <Detail connector={row} />}
        empty={
          <Empty title="No connectors">
            Create one with <code>POST /connectors</code> in Kafka Connect's own REST API.
          </Empty>
        }
      />
    </>
  );
}

function ListSummary({ list }: { readonly list: List }) {
  const { connectors_count: count, failed_count: failed, running_count: running } = list;
  const all = formatCount(count, "connector");
  if (count === 0) return <Summary>Kafka Connect is up, and has no connectors.</Summary>;
  if (failed === 0)
    return (
      <Summary tone={running === count ? "ok" : "info"}>
        {running} of {all} {running === 1 ? "is" : "are"} running, and none has failed.
      </Summary>
    );
  return (
    <Summary
      tone="bad"
      detail="Connect doesn't restart failed tasks by itself. Open a connector to see the error and restart it."
    >
      {failed} of {all} {failed === 1 ? "has" : "have"} failed.
    </Summary>
  );
}

function Trace({ text, of }: { readonly text: string | null; readonly of: string }) {
  if (text === null) return null;
  return (
    <pre class="connector-trace" tabIndex={0} role="group" aria-label={`Error of ${of}`}>
      {visibleText(text)}
    </pre>
  );
}

function Detail({ connector }: { readonly connector: Connector }) {
  const { connector_name, class_name, worker_id, tasks } = connector;
  const [isAsking, setAsking] = useState(false);
  const restart = async (only_failed: boolean): Promise<void> => {
    await mutate("restartConnector", {}, { connector_name, only_failed });
    toast(`Restarting ${connector_name}.`);
  };
  return (
    <>
      <div class="padded stack">
        <Properties
          of={{
            Connector: <State state={connector.state} />,
            Class: class_name === null ? undefined : <Name>{class_name}</Name>,
            Worker: worker_id === null ? undefined : <Name>{worker_id}</Name>,
          }}
        />
        <Trace text={connector.trace} of="the connector" />
        <div class="row">
          {connector.has_failed && (
            <Button writes kind="primary" onClick={() => restart(true)}>
              Restart failed
            </Button>
          )}
          <Button writes onClick={() => setAsking(true)}>
            Restart all
          </Button>
        </div>
      </div>
      {tasks.map((task) => (
        <div key={task.task_id} class="padded connector-task">
          <div class="row">
            <h3>Task {task.task_id}</h3>
            <State state={task.state} />
            <span class="dim spacer">
              <Name>{task.worker_id ?? ""}</Name>
            </span>
            {task.trace !== null && (
              <CopyButton text={task.trace} label={`Copy the error of task ${task.task_id}`} />
            )}
          </div>
          <Trace text={task.trace} of={`task ${task.task_id}`} />
        </div>
      ))}
      {isAsking && (
        <FormDialog
          title="Restart the connector"
          action="Restart"
          onSubmit={() => restart(false)}
          onClose={() => setAsking(false)}
        >
          <p>
            This stops and starts <Name>{connector_name}</Name> and its{" "}
            {formatCount(tasks.length, "task")}. Tasks resume from their committed offsets, so some
            records can be delivered twice.
          </p>
        </FormDialog>
      )}
    </>
  );
}

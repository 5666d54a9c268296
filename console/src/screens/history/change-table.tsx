// The table of changes, for the whole cluster or one topic, group or node. While a moment is
// picked, it ends there.

import type { ComponentChildren } from "preact";
import type { Change } from "../../api/operations.ts";
import type { Column, ParametersOf } from "../../kit/index.ts";
import {
  Button,
  Empty,
  formatCount,
  formatTime,
  moment,
  Notice,
  PagedTable,
  SelectField,
  setMoment,
  Summary,
  Time,
  useOptionalParameter,
  usePagedList,
  useParameter,
  visibleText,
} from "../../kit/index.ts";
import { ChangeDetail, Sentence, SeverityMark } from "./change.tsx";

export type ChangeFilter = Pick<
  ParametersOf<"listChanges">,
  "topic_name" | "consumer_group_id" | "node_id" | "include_internal"
>;

const types = [
  ["", "All kinds"],
  ["topics", "Topics"],
  ["partitions", "Leaders and replicas"],
  ["settings", "Settings"],
  ["nodes", "Nodes"],
  ["groups", "Rebalances"],
] as const;

function columnsFor(changes: readonly Change[]): readonly Column<Change>[] {
  const hasDates = changes.some(({ to_ms }) => formatTime(to_ms).includes(" "));
  const text = (value: string | null) =>
    value && <bdi title={visibleText(value)}>{visibleText(value)}</bdi>;
  return [
    {
      title: "Time",
      width: hasDates ? 172 : 92,
      cell: ({ to_ms }) => (
        <span class="dim">
          <Time ms={to_ms} />
        </span>
      ),
    },
    {
      title: "Change",
      width: 190,
      grow: 3,
      cell: (change) => (
        <>
          <SeverityMark severity={change.severity} /> <Sentence change={change} />
        </>
      ),
    },
    {
      title: "Cause",
      width: 300,
      grow: 0,
      isOptional: true,
      cell: ({ because, by }) => <span class="dim">{text(because ?? by)}</span>,
    },
  ];
}

/** A series of rebalances keeps its key while its sentence grows. */
function keyOf({ from_ms, type, subject, sentence }: Change): string {
  let hash = 0;
  for (const char of subject + (type === "groups" ? "" : sentence))
    hash = (hash * 31 + char.codePointAt(0)!) >>> 0;
  return `${from_ms}-${hash.toString(36)}`;
}

export function MissingNodes({ ids }: { readonly ids: readonly number[] }) {
  if (ids.length === 0) return null;
  const [subject, pronoun] =
    ids.length === 1 ? [`Node ${ids[0]!} isn't`, "it"] : [`Nodes ${ids.join(", ")} aren't`, "they"];
  return (
    <Notice tone="warn">
      {subject} responding, so the rebalances that {pronoun} recorded are missing.
    </Notice>
  );
}

function Cut({ sinceMs }: { readonly sinceMs: number }) {
  return (
    <Notice>
      <div class="row">
        <span class="spacer">
          The list starts at <Time ms={sinceMs} />, because it holds only the newest events.
        </span>
        <Button isCompact onClick={() => setMoment(sinceMs - 1)}>
          Show earlier changes
        </Button>
      </div>
    </Notice>
  );
}

type Props = {
  readonly filter: ChangeFilter;
  /** Further controls for the table's bar. */
  readonly actions?: ComponentChildren;
  /** For a screen that doesn't open with a sentence of its own. */
  readonly hasSummary?: boolean;
};

export function ChangeTable({ filter, actions, hasSummary = false }: Props) {
  const [chosen, setType] = useParameter("type");
  const [type] = types.find(([value]) => value === chosen) ?? types[0];
  const atMs = moment.value;
  // The details show the cause, so the list can use its room.
  const isOpen = useOptionalParameter("open") !== null;
  // Change notices refresh the list, and a search through the nodes' files isn't free.
  const list = usePagedList(
    "listChanges",
    { ...filter, type: type || undefined, to_ms: atMs ?? undefined },
    { everyMs: 30_000 },
  );
  const sinceMs = list.data?.complete_since_ms ?? null;
  const all = (
    <Button onClick={() => (setType(""), setMoment(null))}>Show all changes until now</Button>
  );
  const until = atMs === null ? "" : ` until ${formatTime(atMs)}`;
  const since = sinceMs === null ? "" : ` since ${formatTime(sinceMs)}`;
  return (
    <>
      {hasSummary && list.error === undefined && (
        <Summary detail="Open a change to see the cluster as it was just before and after.">
          {list.data &&
            `${list.count === 0 ? "No changes" : formatCount(list.count, "change")}${until === "" ? since : until}.`}
        </Summary>
      )}
      <MissingNodes ids={list.data?.missing_node_ids ?? []} />
      {list.data?.is_cut && sinceMs !== null && <Cut sinceMs={sinceMs} />}
      <PagedTable
        label="Changes"
        list={list}
        rowKey={keyOf}
        columns={columnsFor(list.loadedRows).filter(({ isOptional }) => !(isOptional && isOpen))}
        detail={(change) => <ChangeDetail change={change} />}
        actions={
          <div class="row">
            {actions}
            <SelectField
              label="Kind of change"
              hidesLabel
              value={type}
              onChange={setType}
              options={types}
            />
          </div>
        }
        empty={
          <Empty
            icon="clock"
            title={`No changes${until}`}
            action={(type !== "" || atMs !== null) && all}
          >
            Nodes record changes to leaders, replicas, settings, nodes and groups. You see those
            that you may describe.
          </Empty>
        }
      />
    </>
  );
}

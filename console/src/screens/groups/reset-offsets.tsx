// The dialog that resets a group's offsets. It commits exactly the offsets that its preview shows.

import "../topics/topics.css";
import { useLayoutEffect, useState } from "preact/hooks";
import type { PlannedReset } from "../../api/operations.ts";
import type { Column } from "../../kit/index.ts";
import {
  ConfirmDialog,
  formatCount,
  formatNumber,
  mutate,
  Name,
  Notice,
  SelectField,
  Table,
  toast,
  useQuery,
} from "../../kit/index.ts";
import { usePartitions, usePosition } from "../topics/position-fields.tsx";
import type { GroupDialogProps } from "./delete-dialogs.tsx";
import { StopFirst } from "./delete-dialogs.tsx";

const kinds = [
  ["earliest", "The earliest record"],
  ["latest", "The end of the log"],
  ["time", "A time"],
  ["offset", "An offset"],
  ["shift", "The current offset, shifted"],
] as const;

const adjustments = {
  no_later_record: (where: string) =>
    `No record is that recent in ${where}, so the group moves to the end there.`,
  after_end: (where: string) =>
    `The target is past the end of ${where}, so the group moves to the end there.`,
  before_start: (where: string) =>
    `The target is before the start of ${where}, so the group moves to the earliest record there.`,
};

function changeOf({ change }: PlannedReset): string {
  if (change === null) return "first offset";
  if (change === 0) return "none";
  return change > 0 ? `skips ${formatNumber(change)}` : `rereads ${formatNumber(-change)}`;
}

const columns: readonly Column<PlannedReset>[] = [
  {
    title: "Partition",
    width: 130,
    grow: 1,
    cell: (row) => (
      <>
        <Name>{row.topic_name}</Name> <span class="dim">{row.partition_id}</span>
      </>
    ),
  },
  {
    title: "Now",
    isNumber: true,
    width: 120,
    isOptional: true,
    cell: (row) => formatNumber(row.current_offset),
  },
  { title: "New offset", isNumber: true, width: 120, cell: (row) => formatNumber(row.offset) },
  { title: "Change", isNumber: true, width: 160, isOptional: true, cell: changeOf },
  {
    title: "Then behind",
    isNumber: true,
    width: 120,
    isOptional: true,
    cell: (row) => formatNumber(row.lag),
  },
];

function Consequence({ plan }: { readonly plan: readonly PlannedReset[] }) {
  const sum = (of: (row: PlannedReset) => number): number =>
    plan.reduce((total, row) => total + Math.max(0, of(row)), 0);
  const [skipped, reread] = [sum((row) => row.change ?? 0), sum((row) => -(row.change ?? 0))];
  const effects = [
    skipped > 0 && `skips ${formatCount(skipped, "record")}`,
    reread > 0 && `reads ${formatCount(reread, "record")} again`,
  ].filter(Boolean);
  const remarks = Object.entries(adjustments).flatMap(([reason, sentenceOf]) => {
    const count = plan.filter(({ adjusted }) => adjusted === reason).length;
    return count === 0 ? [] : [sentenceOf(formatCount(count, "partition"))];
  });
  return (
    <>
      <p>
        {effects.length > 0 && (
          <>
            The group <strong>{effects.join(" and ")}</strong>.{" "}
          </>
        )}
        It's then{" "}
        {formatCount(
          sum((row) => row.lag),
          "record",
        )}{" "}
        behind in{" "}
        {plan.length === 1 ? "this partition" : `these ${formatNumber(plan.length)} partitions`}.
      </p>
      {remarks.length > 0 && <Notice tone="warn">{remarks.join(" ")}</Notice>}
    </>
  );
}

export function ResetOffsets({ group, onClose }: GroupDialogProps) {
  const { consumer_group_id, members, topics } = group;
  const names = topics.map(({ topic_name }) => topic_name);
  const { fields, position: to } = usePosition("Reset to", kinds);
  const [topic_name, setTopic] = useState(names.length === 1 ? names[0]! : "");
  const { field, choice } = usePartitions();
  const scope = topic_name === "" ? {} : choice && { topics: [{ topic_name, ...choice }] };
  const body = to && scope && { to, ...scope };
  const preview = useQuery("previewOffsetReset", body ? { consumer_group_id } : null, {
    everyMs: Infinity,
    ...(body && { body }),
  });
  // Members commit offsets until they leave, so an earlier preview is out of date then.
  useLayoutEffect(preview.refresh, [members.length]);
  const plan = preview.data?.data;
  const reset = async (): Promise<void> => {
    const offsets = plan!.map((row) => ({
      topic_name: row.topic_name,
      partition_id: row.partition_id,
      offset: row.offset,
    }));
    await mutate("resetOffsets", { consumer_group_id }, { offsets });
    toast(`Reset the offsets of ${formatCount(offsets.length, "partition")}.`);
  };
  return (
    <ConfirmDialog
      isWide
      title={
        <>
          Reset the offsets of <Name>{consumer_group_id}</Name>
        </>
      }
      action="Reset offsets"
      name={consumer_group_id}
      canSubmit={plan !== undefined && members.length === 0}
      onSubmit={reset}
      onClose={onClose}
    >
      <StopFirst members={members.length} />
      <div class="topics-fields">
        {fields}
        <SelectField
          label="Topic"
          value={topic_name}
          onChange={setTopic}
          options={[["", "All with committed offsets"], ...names]}
        />
        {topic_name !== "" && field}
      </div>
      <Table
        label="New offsets"
        prefix="reset_"
        rows={body ? plan : []}
        query={preview}
        columns={columns}
        maxRows={6}
        rowKey={(row) => `${row.topic_name} ${row.partition_id}`}
        empty={<p class="padded dim">Fill in the fields to see the new offsets.</p>}
      />
      <div class="stack" aria-live="polite">
        {plan && <Consequence plan={plan} />}
      </div>
    </ConfirmDialog>
  );
}

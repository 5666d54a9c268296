// The dialog that empties a topic, or deletes its oldest records.

import "./topics.css";
import type { PlannedDeletion } from "../../api/operations.ts";
import {
  asSentence,
  ConfirmDialog,
  formatCount,
  mutate,
  Notice,
  toast,
  useQuery,
  visibleText,
} from "../../kit/index.ts";
import { usePartitions, usePosition } from "./position-fields.tsx";

const kinds = [
  ["latest", "All records"],
  ["time", "Records before a time"],
  ["offset", "Records before an offset"],
] as const;

const recordsIn = (plan: readonly PlannedDeletion[]): string =>
  formatCount(
    plan.reduce((sum, { records }) => sum + records, 0),
    "record",
  );

function Consequence({ plan }: { readonly plan: readonly PlannedDeletion[] }) {
  if (plan.length === 0) return <p>There are no such records, so nothing would be deleted.</p>;
  const emptied = plan.filter(
    ({ adjusted }) => adjusted === "no_later_record" || adjusted === "after_end",
  );
  return (
    <p>
      This deletes <strong>{recordsIn(plan)}</strong> in {formatCount(plan.length, "partition")}.{" "}
      {emptied.length > 0 && `That empties ${formatCount(emptied.length, "partition")}. `}
      Records that arrive meanwhile stay, and so do the topic and its settings. You can't undo it.
    </p>
  );
}

export function DeleteRecords({
  topic: topic_name,
  onClose,
}: {
  readonly topic: string;
  readonly onClose: () => void;
}) {
  const { fields, position: before } = usePosition("Delete", kinds);
  const { field, choice } = usePartitions();
  const body = before && choice && { before, ...choice };
  const preview = useQuery("previewDeleteRecords", body ? { topic_name } : null, {
    everyMs: Infinity,
    ...(body && { body }),
  });
  const plan = preview.data?.data.filter(({ records }) => records > 0);
  const remove = async (): Promise<void> => {
    const offsets = plan!.map(({ partition_id, offset }) => ({ partition_id, offset }));
    await mutate("deleteRecords", { topic_name }, { offsets });
    toast(`Deleted ${recordsIn(plan!)} from ${topic_name}.`);
  };
  return (
    <ConfirmDialog
      title={`Delete records from ${topic_name}`}
      action="Delete records"
      name={topic_name}
      canSubmit={(plan?.length ?? 0) > 0}
      onSubmit={remove}
      onClose={onClose}
    >
      <div class="topics-fields">{fields}</div>
      {field}
      <div class="topics-consequence" aria-live="polite">
        {plan && <Consequence plan={plan} />}
        {preview.error && (
          <Notice tone="bad">{visibleText(asSentence(preview.error.message))}</Notice>
        )}
      </div>
    </ConfirmDialog>
  );
}

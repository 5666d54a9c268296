// The dialog that adds partitions to a topic.

import { useState } from "preact/hooks";
import type { TopicSummary } from "../../api/operations.ts";
import { ConfirmDialog, formatCount, mutate, TextField, toast } from "../../kit/index.ts";

export function AddPartitions({
  topic,
  onClose,
}: {
  readonly topic: TopicSummary;
  readonly onClose: () => void;
}) {
  const { topic_name, partitions_count: current } = topic;
  const [text, setText] = useState(`${current + 1}`);
  const count = Number(text);
  const isValid = Number.isInteger(count) && count > current;
  const added = isValid ? formatCount(count - current, "partition") : "partitions";
  const add = async (): Promise<void> => {
    await mutate("updatePartitionCountKafkaTopic", { topic_name }, { partitions_count: count });
    toast(`Added ${added} to ${topic_name}.`);
  };
  return (
    <ConfirmDialog
      title={`Add partitions to ${topic_name}`}
      action={`Add ${added}`}
      name={topic_name}
      canSubmit={isValid}
      onSubmit={add}
      onClose={onClose}
    >
      <TextField
        label="Total partitions"
        type="number"
        min={current + 1}
        value={text}
        onChange={setText}
        hint={`The topic has ${formatCount(current, "partition")} now.`}
      />
      <p>
        You can't remove partitions later. Existing records stay where they are, but most keys move
        to another partition, so consumers can see a key's new records before its old ones.
      </p>
    </ConfirmDialog>
  );
}

// The dialogs that delete a group, or its offsets in one topic.

import { useState } from "preact/hooks";
import type { GroupDetails } from "../../api/operations.ts";
import {
  ConfirmDialog,
  formatCount,
  href,
  mutate,
  Name,
  navigate,
  Notice,
  SelectField,
  toast,
} from "../../kit/index.ts";

export type GroupDialogProps = { readonly group: GroupDetails; readonly onClose: () => void };

const RESTART = (
  <>
    Consumers then start where their <code>auto.offset.reset</code> says, and skip records or read
    them again. You can't undo it.
  </>
);

/** The dialog's button turns on by itself when the last member has left. */
export function StopFirst({ members }: { readonly members: number }) {
  if (members === 0) return null;
  return (
    <Notice tone="warn">
      Stop the group's consumers first. It still has {formatCount(members, "member")}.
    </Notice>
  );
}

export function DeleteGroup({ group, onClose }: GroupDialogProps) {
  const { consumer_group_id, members, partitions_count, topics } = group;
  const remove = async (): Promise<void> => {
    await mutate("deleteGroup", { consumer_group_id });
    toast(`Deleted group ${consumer_group_id}.`);
    navigate(href(["groups"]));
  };
  return (
    <ConfirmDialog
      title={
        <>
          Delete group <Name>{consumer_group_id}</Name>
        </>
      }
      action="Delete group"
      name={consumer_group_id}
      canSubmit={members.length === 0}
      onSubmit={remove}
      onClose={onClose}
    >
      <StopFirst members={members.length} />
      <p>
        This deletes the group and its offsets in{" "}
        <strong>{formatCount(partitions_count, "partition")}</strong> of{" "}
        {formatCount(topics.length, "topic")}. {RESTART}
      </p>
    </ConfirmDialog>
  );
}

export function DeleteOffsets({ group, onClose }: GroupDialogProps) {
  const { consumer_group_id, members, topics } = group;
  const [topic, setTopic] = useState(topics[0]?.topic_name ?? "");
  const readers = members.filter(({ assignment }) =>
    assignment.some(({ topic_name }) => topic_name === topic),
  ).length;
  const remove = async (): Promise<void> => {
    await mutate("deleteOffsets", { consumer_group_id }, { topic_names: [topic] });
    toast(`Deleted the offsets in ${topic}.`);
  };
  return (
    <ConfirmDialog
      title="Delete offsets"
      action="Delete offsets"
      name={consumer_group_id}
      canSubmit={readers === 0}
      onSubmit={remove}
      onClose={onClose}
    >
      <SelectField
        label="Topic"
        value={topic}
        onChange={setTopic}
        options={topics.map(({ topic_name }) => topic_name)}
      />
      {readers > 0 && (
        <Notice tone="warn">
          Stop reading this topic first.{" "}
          {formatCount(readers, "member still reads", "members still read")} it.
        </Notice>
      )}
      <p>
        This deletes the group's offsets in all partitions of <Name>{topic}</Name>. {RESTART}
      </p>
    </ConfirmDialog>
  );
}

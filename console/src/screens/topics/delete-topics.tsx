// The dialog that deletes one or more topics.

import { useRef } from "preact/hooks";
import type { TopicSummary } from "../../api/operations.ts";
import {
  ApiFailure,
  call,
  ConfirmDialog,
  formatBytes,
  formatCount,
  formatNumber,
  Name,
  Notice,
  refreshQueries,
  Table,
  toast,
} from "../../kit/index.ts";

type Props = {
  readonly topics: readonly TopicSummary[];
  readonly onDeleted: () => void;
  readonly onClose: () => void;
};

const columns = [
  { title: "Topic", cell: (topic: TopicSummary) => <Name>{topic.topic_name}</Name> },
  { title: "Records", isNumber: true, cell: (topic: TopicSummary) => formatNumber(topic.records) },
];

/** Null if the figure of any topic is unknown. */
function totalOf(
  topics: readonly TopicSummary[],
  figure: "records" | "bytes" | "partitions_count",
) {
  if (topics.some((topic) => topic[figure] === null)) return null;
  return topics.reduce((sum, topic) => sum + topic[figure]!, 0);
}

export function DeleteTopics({ topics, onDeleted, onClose }: Props) {
  const deleted = useRef(new Set<string>()).current;
  const only = topics.length === 1 ? topics[0]!.topic_name : undefined;
  const subject = only === undefined ? formatCount(topics.length, "topic") : `topic ${only}`;
  const [records, bytes] = [totalOf(topics, "records"), totalOf(topics, "bytes")];
  const read = topics.filter(({ groups_count }) => (groups_count ?? 0) > 0);
  const readers =
    only === undefined
      ? `Groups read ${formatNumber(read.length)} of these topics, and lose their offsets there.`
      : `This also deletes the offsets that ${formatCount(read[0]?.groups_count ?? 0, "group")} committed in it.`;
  const deleteAll = async (closed: AbortSignal): Promise<void> => {
    // A second attempt continues where the first one failed.
    for (const { topic_name } of topics.filter((topic) => !deleted.has(topic.topic_name))) {
      if (closed.aborted) throw new Error(`stopped after deleting ${deleted.size} of ${subject}`);
      await call("deleteKafkaTopic", { topic_name }).catch((error: ApiFailure) => {
        if (error.status === 404) return;
        const progress = `deleted ${deleted.size} of ${subject}, but not ${topic_name}: `;
        throw new ApiFailure(error.status, (only === undefined ? progress : "") + error.message);
      });
      deleted.add(topic_name);
    }
    toast(`Deleted ${subject}.`);
    onDeleted();
  };
  return (
    <ConfirmDialog
      title={`Delete ${subject}`}
      action={only === undefined ? `Delete ${subject}` : "Delete topic"}
      name={only ?? subject}
      onSubmit={(closed) => deleteAll(closed).finally(refreshQueries)}
      onClose={onClose}
    >
      <p>
        This deletes{" "}
        <strong>{records === null ? "all records" : formatCount(records, "record")}</strong>
        {bytes !== null && ` (${formatBytes(bytes)})`} in{" "}
        {formatCount(totalOf(topics, "partitions_count")!, "partition")}.{" "}
        {read.length > 0 && readers} You can't undo it.
      </p>
      {topics.some(({ is_internal }) => is_internal) && (
        <Notice tone="warn">
          The cluster keeps its groups and transactions in internal topics, and loses them too.
        </Notice>
      )}
      {only === undefined && (
        <Table
          label="Topics to delete"
          prefix="delete_"
          rows={topics}
          rowKey={(topic) => topic.topic_name}
          columns={columns}
          maxRows={6}
        />
      )}
    </ConfirmDialog>
  );
}

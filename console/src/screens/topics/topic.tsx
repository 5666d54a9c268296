// One topic: its header, its actions and its tabs.

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { TopicSummary } from "../../api/operations.ts";
import type { ScreenProps } from "../../kit/index.ts";
import {
  Button,
  cluster,
  Failure,
  formatBytes,
  formatCount,
  href,
  Name,
  navigate,
  PageHeader,
  Tabs,
  Tag,
  useQuery,
} from "../../kit/index.ts";
import { TopicGroupsTab } from "../groups/groups.tsx";
import { TopicHistoryTab } from "../history/topic-history.tsx";
import { MessagesTab } from "../messages/messages.tsx";
import { AddPartitions } from "./add-partitions.tsx";
import { DeleteRecords } from "./delete-records.tsx";
import { DeleteTopics } from "./delete-topics.tsx";
import { HealthTags } from "./health.tsx";
import { PartitionsTab } from "./partitions.tsx";
import { ProducersTab } from "./producers.tsx";
import { SettingsTab } from "./settings.tsx";

const tabs = [
  { path: "", title: "Messages" },
  { path: "partitions", title: "Partitions" },
  { path: "groups", title: "Groups" },
  { path: "settings", title: "Settings" },
  { path: "producers", title: "Producers" },
  { path: "history", title: "History" },
] as const;

type DialogName = "add partitions" | "delete records" | "delete topic";

function Figures({ topic }: { readonly topic: TopicSummary }) {
  const figures = [
    formatCount(topic.partitions_count, "partition"),
    formatCount(topic.replication_factor, "replica"),
    topic.records !== null && formatCount(topic.records, "record"),
    topic.bytes !== null && formatBytes(topic.bytes),
  ];
  return (
    <>
      {topic.is_internal && <Tag>internal</Tag>}
      <HealthTags of={topic} />
      <span class="dim">{figures.filter(Boolean).join(" · ")}</span>
    </>
  );
}

type TabsProps = ScreenProps & {
  readonly topic: TopicSummary | undefined;
  readonly addPartitions: ComponentChildren;
};

function TopicTabs({ name, tab, topic, addPartitions }: TabsProps) {
  const shown = tabs.filter(({ path }) => path !== "history" || cluster.value.is_gofka);
  const current = shown.find(({ path }) => path === tab)?.path ?? "";
  const links = shown.map(({ title, path }) => ({
    title,
    href: href(path === "" ? ["topics", name] : ["topics", name, path]),
    isCurrent: path === current,
  }));
  const partitionActions = (
    <div class="row">
      <Button writes href={href(["reassignments"], { plan: name })}>
        Reassign
      </Button>
      {addPartitions}
    </div>
  );
  return (
    <>
      <Tabs label="Topic" tabs={links} />
      {current === "" && <MessagesTab topic={name} />}
      {current === "partitions" && (
        <PartitionsTab name={name} topic={topic} actions={partitionActions} />
      )}
      {current === "groups" && <TopicGroupsTab topic={name} />}
      {current === "settings" && <SettingsTab topic={name} />}
      {current === "producers" && <ProducersTab topic={name} />}
      {current === "history" && <TopicHistoryTab topic={name} />}
    </>
  );
}

export function TopicScreen({ name, tab }: ScreenProps) {
  const { data: topic, error } = useQuery("getTopicSummary", { topic_name: name });
  const [dialog, setDialog] = useState<DialogName>();
  const onClose = (): void => setDialog(undefined);
  const title = <Name>{name}</Name>;
  if (error !== undefined && !error.isTemporary) {
    return (
      <>
        <PageHeader title={title} actions={<Button href={href(["topics"])}>All topics</Button>} />
        <Failure error={error} what="this topic" needs="Describe on the topic" />
      </>
    );
  }
  const opener = (opened: DialogName) => ({
    writes: true,
    disabled: topic === undefined,
    onClick: () => setDialog(opened),
  });
  const actions = (
    <>
      <Button {...opener("delete records")}>Delete records</Button>
      <Button {...opener("delete topic")} kind="danger">
        Delete topic
      </Button>
      <Button writes kind="primary" href={href(["topics", name, "produce"])}>
        Produce
      </Button>
    </>
  );
  return (
    <>
      <PageHeader title={title} actions={actions}>
        {topic && <Figures topic={topic} />}
      </PageHeader>
      <TopicTabs
        {...{ name, tab, topic }}
        addPartitions={
          <Button {...opener("add partitions")} icon="plus">
            Add partitions
          </Button>
        }
      />
      {topic && dialog === "add partitions" && <AddPartitions topic={topic} onClose={onClose} />}
      {dialog === "delete records" && <DeleteRecords topic={name} onClose={onClose} />}
      {topic && dialog === "delete topic" && (
        <DeleteTopics
          topics={[topic]}
          onDeleted={() => navigate(href(["topics"]))}
          onClose={onClose}
        />
      )}
    </>
  );
}

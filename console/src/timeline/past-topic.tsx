// A topic's partitions and settings at a past moment.

import type { GofkaTopicMoment, PastSetting } from "../api/operations.ts";
import type { Column, PastProps } from "../kit/index.ts";
import {
  Empty,
  formatCount,
  formatTime,
  href,
  Loaded,
  Name,
  Summary,
  Table,
  Tabs,
  Time,
  useQuery,
  visibleText,
} from "../kit/index.ts";
import { ChangeTable } from "../screens/history/change-table.tsx";
import { Gap, isLacking, originColumns, partitionColumns, PastHeader, pastQuery } from "./past.tsx";

type Props = { readonly data: GofkaTopicMoment };

const tabs = { partitions: "Partitions", settings: "Settings", history: "History" };

const settingColumns: readonly Column<PastSetting>[] = [
  { title: "Setting", width: 150, grow: 2, cell: ({ name }) => <Name>{name}</Name> },
  { title: "Then", width: 100, grow: 1, cell: ({ value }) => <Name>{value ?? ""}</Name> },
  {
    title: "Now",
    width: 100,
    grow: 1,
    cell: ({ value, current_value: now }) =>
      now === value ? (
        <span class="dim">the same</span>
      ) : now === null ? (
        "not set"
      ) : (
        <Name>{now}</Name>
      ),
  },
  {
    title: "Set at",
    width: 170,
    isOptional: true,
    cell: ({ since_ms }) => (
      <span class="dim">
        <Time ms={since_ms} />
      </span>
    ),
  },
  {
    title: "By",
    width: 240,
    grow: 3,
    isOptional: true,
    cell: ({ by }) => <bdi class="dim">{visibleText(by ?? "")}</bdi>,
  },
];

function Sentence({ data: { partitions, at_ms } }: Props) {
  const at = `At ${formatTime(at_ms)}`;
  if (partitions === null) return <Summary>{at}, the topic's state wasn't recorded.</Summary>;
  if (partitions.length === 0) return <Summary>{at}, this topic didn't exist.</Summary>;
  const all = formatCount(partitions.length, "partition");
  const offline = partitions.filter(({ leader_id }) => leader_id === null).length;
  const lacking = partitions.filter(isLacking).length;
  if (offline > 0)
    return (
      <Summary tone="bad">
        {at}, {offline} of {all} had no leader.
      </Summary>
    );
  if (lacking > 0)
    return (
      <Summary tone="warn">
        {at}, {lacking} of {all} had replicas out of sync.
      </Summary>
    );
  return (
    <Summary tone="ok">
      {at}, it had {all}, with all replicas in sync.
    </Summary>
  );
}

function Partitions({ data }: Props) {
  if (data.partitions === null)
    return (
      <Gap what="leaders and replicas" coverage={data.partitions_coverage} atMs={data.at_ms} />
    );
  return (
    <Table
      label="Partitions"
      rows={data.partitions}
      rowKey={(each) => each.partition_id}
      columns={[...partitionColumns, ...originColumns("Leader since")]}
      empty={
        <Empty icon="clock" title="No partitions at this moment">
          Pick a moment after the topic's creation.
        </Empty>
      }
    />
  );
}

function Settings({ data }: Props) {
  if (data.settings === null)
    return <Gap what="settings" coverage={data.settings_coverage} atMs={data.at_ms} />;
  return (
    <Table
      label="Settings"
      title="Set on the topic"
      rows={data.settings}
      rowKey={(each) => each.name}
      columns={settingColumns}
      empty={
        <Empty title="No settings of its own at this moment">
          Defaults from the nodes' files aren't recorded.
        </Empty>
      }
    />
  );
}

export function PastTopic({ name, tab, atMs }: PastProps) {
  const query = useQuery("getTopicMoment", { topic_name: name, at_ms: atMs }, pastQuery);
  const current = Object.hasOwn(tabs, tab) ? tab : "partitions";
  const links = Object.entries(tabs).map(([each, title]) => ({
    title,
    href: href(["topics", name, each]),
    isCurrent: each === current,
  }));
  return (
    <>
      <PastHeader title={<Name>{name}</Name>} atMs={atMs} />
      <Loaded query={query} what="the topic's past" needs="Describe on the topic">
        {(data) => (
          <>
            <Sentence data={data} />
            <Tabs label="Topic" tabs={links} />
            {current === "partitions" && <Partitions data={data} />}
            {current === "settings" && <Settings data={data} />}
            {current === "history" && <ChangeTable filter={{ topic_name: name }} />}
          </>
        )}
      </Loaded>
    </>
  );
}

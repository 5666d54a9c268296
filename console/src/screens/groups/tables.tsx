// A group's tables of members and of partitions.

import type { ComponentChildren } from "preact";
import type { GroupMember, GroupOffset } from "../../api/operations.ts";
import type { Column } from "../../kit/index.ts";
import {
  Empty,
  formatNumber,
  formatRanges,
  href,
  Name,
  PagedTable,
  Properties,
  Table,
  usePagedList,
  visibleText,
} from "../../kit/index.ts";
import { Count } from "../topics/count.tsx";

const assignmentOf = ({ assignment }: GroupMember): string =>
  visibleText(
    assignment
      .map(({ topic_name, partitions }) => `${topic_name} ${formatRanges(partitions)}`)
      .join("; "),
  ) || "–";

/** Members often share a client id. The end of the member id distinguishes them. */
function MemberName({ name, id }: { readonly name: string; readonly id: string }) {
  return (
    <>
      <Name>{name}</Name>{" "}
      <span class="dim">
        <Name>{id.slice(-6)}</Name>
      </span>
    </>
  );
}

const memberColumns: readonly Column<GroupMember>[] = [
  {
    title: "Member",
    sort: (member) => member.client_id,
    width: 176,
    grow: 1,
    cell: (member) => (
      <MemberName name={member.instance_id ?? member.client_id} id={member.consumer_id} />
    ),
  },
  { title: "Partitions", width: 200, grow: 2, isOptional: true, cell: assignmentOf },
  {
    title: "Host",
    sort: (member) => member.host,
    width: 140,
    isOptional: true,
    cell: (member) => member.host,
  },
  {
    title: "Behind by",
    sort: (member) => member.lag,
    isNumber: true,
    width: 120,
    cell: (member) => <Count of={member.lag} />,
  },
];

function MemberDetail({ member }: { readonly member: GroupMember }) {
  const properties = {
    "Member id": <Name>{member.consumer_id}</Name>,
    "Client id": <Name>{member.client_id}</Name>,
    "Instance id": member.instance_id === null ? undefined : <Name>{member.instance_id}</Name>,
    Host: member.host,
    Partitions: assignmentOf(member),
  };
  return (
    <div class="padded">
      <Properties of={properties} />
    </div>
  );
}

export function Members({ members }: { readonly members: readonly GroupMember[] }) {
  return (
    <Table
      label="Members"
      title="Members"
      prefix="member_"
      rows={members}
      columns={memberColumns}
      defaultSort="-behind_by"
      maxRows={8}
      rowKey={(member) => member.consumer_id}
      detail={(member) => <MemberDetail member={member} />}
    />
  );
}

const offset = { isNumber: true, width: 124, isOptional: true };
const offsetColumns: readonly Column<GroupOffset>[] = [
  {
    title: "Topic",
    sort: "topic_name",
    width: 110,
    grow: 1,
    cell: (row) => <Name>{row.topic_name}</Name>,
  },
  {
    title: "Partition",
    sort: "partition_id",
    isNumber: true,
    width: 88,
    cell: (row) => row.partition_id,
  },
  {
    title: "Member",
    sort: "client_id",
    width: 176,
    grow: 1,
    isOptional: true,
    cell: (row) =>
      row.client_id === null ? "–" : <MemberName name={row.client_id} id={row.consumer_id!} />,
  },
  { ...offset, title: "Committed", sort: "offset", cell: (row) => formatNumber(row.offset) },
  {
    ...offset,
    title: "End offset",
    sort: "end_offset",
    cell: (row) => formatNumber(row.end_offset),
  },
  {
    title: "Behind by",
    sort: "lag",
    isNumber: true,
    width: 120,
    cell: (row) => <Count of={row.lag} />,
  },
];

export function Offsets({
  id,
  actions,
}: {
  readonly id: string;
  readonly actions: ComponentChildren;
}) {
  const list = usePagedList(
    "listGroupOffsets",
    { consumer_group_id: id },
    { defaultSort: "topic_name" },
  );
  return (
    <PagedTable
      label="Partitions"
      title="Partitions"
      list={list}
      columns={offsetColumns}
      maxRows={12}
      actions={actions}
      rowKey={(row) => `${row.topic_name} ${row.partition_id}`}
      href={(row) => href(["topics", row.topic_name])}
      empty={
        <Empty title="No partitions">
          Partitions appear when a member is assigned to them, or commits an offset.
        </Empty>
      }
    />
  );
}

// A group's members and their partitions at a past moment.

import type { GofkaGroupMoment, PastMember } from "../api/operations.ts";
import type { Column, PastProps } from "../kit/index.ts";
import {
  Empty,
  formatCount,
  formatTime,
  Loaded,
  Name,
  Notice,
  Properties,
  Summary,
  Table,
  useQuery,
  visibleText,
} from "../kit/index.ts";
import { WhyRebalanced } from "../screens/history/why-rebalanced.tsx";
import { Gap, PastHeader, pastQuery } from "./past.tsx";

type Props = { readonly data: GofkaGroupMoment };

const assignmentOf = ({ topics }: PastMember): string =>
  topics.map(({ topic_name, partitions }) => `${topic_name} ${partitions}`).join("; ");
const hostOf = ({ host }: PastMember): string => host.replace(/^\//, "");

const columns: readonly Column<PastMember>[] = [
  {
    title: "Client",
    sort: (each) => each.client_id,
    cell: (each) => <Name>{each.client_id}</Name>,
  },
  {
    title: "Partitions",
    width: 200,
    grow: 3,
    cell: (each) =>
      each.topics.length === 0 ? <span class="dim">none</span> : <Name>{assignmentOf(each)}</Name>,
  },
  { title: "Host", isOptional: true, sort: hostOf, cell: hostOf },
  {
    title: "Member",
    width: 240,
    grow: 2,
    isOptional: true,
    cell: (each) => (
      <span class="dim">
        <Name>{each.instance_id ?? each.consumer_id}</Name>
      </span>
    ),
  },
];

function Member({ member }: { readonly member: PastMember }) {
  const { client_id, consumer_id, instance_id } = member;
  return (
    <div class="padded">
      <Properties
        of={{
          Client: <Name>{client_id}</Name>,
          Member: <Name>{consumer_id}</Name>,
          Instance: instance_id === null ? undefined : <Name>{instance_id}</Name>,
          Host: hostOf(member),
          Partitions: <Name>{assignmentOf(member) || "none"}</Name>,
        }}
      />
    </div>
  );
}

function Sentence({ data }: Props) {
  const { members, lag, rebalance_cause: cause, assigned_ms: assignedMs } = data;
  const at = `At ${formatTime(data.at_ms)}`;
  const behind = lag === null ? "" : `It was about ${formatCount(lag, "record")} behind. `;
  const since = members === null ? "" : `This assignment is from ${formatTime(assignedMs)}.`;
  if (cause !== null)
    return (
      <Summary tone="warn" detail={behind + since}>
        {at}, it was rebalancing because <bdi>{visibleText(cause)}</bdi>.
      </Summary>
    );
  if (members === null)
    return <Summary detail={behind}>{at}, the group's assignment isn't known.</Summary>;
  if (members.length === 0) return <Summary detail={behind}>{at}, it had no members.</Summary>;
  return (
    <Summary tone="ok" detail={behind + since}>
      {at}, it was stable with {formatCount(members.length, "member")}.
    </Summary>
  );
}

function Members({ data }: Props) {
  if (data.members === null)
    return <Gap what="members" coverage={data.members_coverage} atMs={data.at_ms} />;
  return (
    <Table
      label="Members"
      title="Members"
      rows={data.members}
      rowKey={(each) => each.consumer_id}
      text={(each) => `${each.client_id} ${each.consumer_id} ${each.host} ${assignmentOf(each)}`}
      columns={columns}
      detail={(member) => <Member member={member} />}
      empty={
        <Empty title="No members at this moment">
          Use the timeline to go to an earlier or later change.
        </Empty>
      }
    />
  );
}

export function PastGroup({ name, atMs }: PastProps) {
  const query = useQuery("getGroupMoment", { consumer_group_id: name, at_ms: atMs }, pastQuery);
  return (
    <>
      <PastHeader title={<Name>{name}</Name>} atMs={atMs} />
      <Loaded query={query} what="the group's past" needs="Describe on the group">
        {(data) => (
          <>
            <Sentence data={data} />
            {data.hides_topics && (
              <Notice>Some topics are hidden, because you may not describe them.</Notice>
            )}
            <Members data={data} />
            <WhyRebalanced group={name} />
          </>
        )}
      </Loaded>
    </>
  );
}

// The tables of the metadata quorum's members and of the feature levels.

import type { Column, ResponseOf } from "../../kit/index.ts";
import {
  formatCount,
  formatNumber,
  Name,
  Notice,
  Table,
  Tag,
  Time,
  useQuery,
} from "../../kit/index.ts";

type Member = ResponseOf<"getQuorum">["members"][number];
type Feature = ResponseOf<"listFeatures">["data"][number];

const roles = { leader: "Leader", voter: "Voter", observer: "Observer" };

const memberColumns: readonly Column<Member>[] = [
  { title: "Node", width: 76, cell: (member) => `Node ${member.node_id}` },
  {
    title: "Role",
    width: 156,
    grow: 1,
    cell: (member) => (
      <>
        {roles[member.role]} {!member.is_following && <Tag tone="warn">Not following</Tag>}
      </>
    ),
  },
  {
    title: "Address",
    width: 130,
    grow: 2,
    isOptional: true,
    cell: (member) => <Name>{member.addresses.join(", ") || "–"}</Name>,
  },
  { title: "Lag", width: 72, isNumber: true, cell: (member) => formatNumber(member.lag) },
  {
    title: "Caught up",
    width: 100,
    isNumber: true,
    isOptional: true,
    cell: (member) => <Time ms={member.last_caught_up_ms} />,
  },
];

export function Quorum() {
  const query = useQuery("getQuorum", {});
  const quorum = query.data;
  const voters = quorum?.members.filter(({ role }) => role !== "observer") ?? [];
  const following = voters.filter((voter) => voter.is_following).length;
  const note =
    quorum &&
    `Epoch ${formatNumber(quorum.leader_epoch)}, ${formatCount(quorum.high_watermark, "entry", "entries")} committed`;
  return (
    <div>
      {following < voters.length && (
        <Notice tone="warn">
          Only {following} of {voters.length} voters are active. The quorum needs{" "}
          {Math.floor(voters.length / 2) + 1} to change topics or elect leaders.
        </Notice>
      )}
      <Table
        label="Quorum members"
        title="Metadata quorum"
        prefix="quorum_"
        needs="Describe on the cluster"
        actions={<span class="dim small">{note}</span>}
        rows={quorum?.members}
        query={query}
        columns={memberColumns}
        rowKey={(member) => `${member.node_id} ${member.role} ${member.directory_id}`}
      />
    </div>
  );
}

const featureColumns: readonly Column<Feature>[] = [
  { title: "Feature", cell: ({ name }) => <Name>{name}</Name> },
  { title: "Level", width: 64, isNumber: true, cell: ({ level }) => (level === 0 ? "Off" : level) },
  {
    title: "Supported",
    isNumber: true,
    cell: (feature) => `${feature.min_level} to ${feature.max_level}`,
  },
];

export function Features() {
  const query = useQuery("listFeatures", {}, { everyMs: 60_000 });
  return (
    <Table
      label="Features"
      title="Feature levels"
      prefix="features_"
      rows={query.data?.data}
      query={query}
      columns={featureColumns}
      rowKey={({ name }) => name}
    />
  );
}

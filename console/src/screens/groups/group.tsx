// The screen "Group": one group's lag, members and offsets, and why it rebalanced.

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { GroupDetails } from "../../api/operations.ts";
import type { ScreenProps, Tone } from "../../kit/index.ts";
import {
  Button,
  cluster,
  formatCount,
  formatDuration,
  formatNumber,
  href,
  Loaded,
  Name,
  Notice,
  PageHeader,
  Summary,
  useQuery,
  visibleText,
} from "../../kit/index.ts";
import { WhyRebalanced } from "../history/why-rebalanced.tsx";
import { DeleteGroup, DeleteOffsets } from "./delete-dialogs.tsx";
import { LagHistory, trendOf, useSamples } from "./lag-history.tsx";
import { ResetOffsets } from "./reset-offsets.tsx";
import { isRebalancing, StateTag } from "./state-tag.tsx";
import { Members, Offsets } from "./tables.tsx";

const dialogs = { reset: ResetOffsets, "delete offsets": DeleteOffsets, delete: DeleteGroup };

/** Returns the words that follow the group's name. `trend` is in records per second. */
function verdictOf(
  { lag, members, state }: GroupDetails,
  trend: number | undefined,
): readonly [Tone, string] {
  const behind = `is ${formatCount(lag ?? 0, "record")} behind`;
  if (isRebalancing(state))
    return ["warn", lag ? `is rebalancing, and ${behind}.` : "is rebalancing."];
  if (lag === null) return ["info", "has no committed offsets, so its lag is unknown."];
  if (lag === 0)
    return [
      "ok",
      members.length === 0
        ? "has read everything, and has no members now."
        : "has read everything.",
    ];
  if (members.length === 0) return ["warn", `${behind}, and has no members to catch up.`];
  if (trend === undefined) return ["info", `${behind}.`];
  if (trend === 0) return ["info", `${behind}, and isn't catching up.`];
  if (trend > 0)
    return ["warn", `${behind}, and the lag grows by ${formatNumber(trend * 60)} a minute.`];
  return [
    "info",
    `${behind}, and catches up in ${formatDuration(Math.max(1, lag / -trend) * 1_000)} at this rate.`,
  ];
}

function Reading({ topics, members, lag }: GroupDetails) {
  const [worst] = topics.toSorted((a, b) => (b.lag ?? 0) - (a.lag ?? 0));
  if (worst === undefined) return <>It reads no topic that you can see.</>;
  const link = (
    <a href={href(["topics", worst.topic_name, "groups"])}>
      <Name>{worst.topic_name}</Name>
    </a>
  );
  const idle = members.filter(({ assignment }) =>
    assignment.every(({ partitions }) => partitions.length === 0),
  ).length;
  return (
    <>
      It reads {topics.length === 1 ? link : formatCount(topics.length, "topic")}
      {topics.length > 1 && Boolean(lag) && (
        <>
          , and {Math.round((100 * worst.lag!) / lag!)}% of the lag is in {link}
        </>
      )}
      .{" "}
      {idle > 0 &&
        idle < members.length &&
        `${formatCount(idle, "member has", "members have")} no partitions.`}
    </>
  );
}

function GroupBody({
  group,
  offsetActions,
}: {
  readonly group: GroupDetails;
  readonly offsetActions: ComponentChildren;
}) {
  const { consumer_group_id: id, unavailable_count: unavailable } = group;
  const samples = useSamples(group);
  const [tone, verdict] = verdictOf(group, trendOf(samples));
  return (
    <>
      <Summary tone={tone} detail={<Reading {...group} />}>
        <Name>{id}</Name> {verdict}
      </Summary>
      {unavailable > 0 && (
        <Notice tone="warn">
          The lag leaves out {formatCount(unavailable, "partition")} whose end offset can't be read.
        </Notice>
      )}
      <LagHistory id={id} samples={samples} />
      {group.members.length > 0 && <Members members={group.members} />}
      <Offsets id={id} actions={offsetActions} />
      {cluster.value.is_gofka && <WhyRebalanced group={id} />}
    </>
  );
}

export function GroupScreen({ name }: ScreenProps) {
  const query = useQuery("getGroupDetails", { consumer_group_id: name });
  const group = query.data;
  const [dialog, setDialog] = useState<keyof typeof dialogs>();
  const Dialog = dialog && dialogs[dialog];
  const hasNoTopics = group?.topics.length === 0;
  const actions = group && (
    <>
      <Button writes kind="danger" onClick={() => setDialog("delete")}>
        Delete group
      </Button>
      <Button writes kind="primary" disabled={hasNoTopics} onClick={() => setDialog("reset")}>
        Reset offsets
      </Button>
    </>
  );
  const deleteOffsets = (
    <Button writes disabled={hasNoTopics} onClick={() => setDialog("delete offsets")}>
      Delete offsets
    </Button>
  );
  const facts = group && [
    formatCount(group.members.length, "member"),
    `${group.type} protocol`,
    group.partition_assignor && `${visibleText(group.partition_assignor)} assignor`,
  ];
  return (
    <>
      <PageHeader title={<Name>{name}</Name>} actions={actions}>
        {group && <StateTag state={group.state} />}
        <span class="dim">{facts?.filter(Boolean).join(" · ")}</span>
      </PageHeader>
      <Loaded query={query} what="this group" needs="Describe on the group">
        {(data) => <GroupBody key={name} group={data} offsetActions={deleteOffsets} />}
      </Loaded>
      {group && Dialog && <Dialog group={group} onClose={() => setDialog(undefined)} />}
    </>
  );
}

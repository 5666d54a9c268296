// Picks the groups that are furthest behind, and says why. Only a few are looked at closely.

import Type from "typebox";
import type { Static } from "typebox";
import { isKeepingUp, lagSentences, readRateOf } from "../../../reports/group-explanation.ts";
import type { Curves } from "../../../reports/series.ts";
import { counted } from "../../../reports/text.ts";
import type { Facts } from "../../catalog/facts.ts";
import type { GroupLag } from "../../catalog/group-facts.ts";
import { nullable } from "../../schemas.ts";
import { values } from "./series.ts";

const CANDIDATES_MAX = 8;
const SHOWN_MAX = 5;
const TOPICS_NAMED_MAX = 5;

export const LaggingGroup = Type.Object(
  {
    consumer_group_id: Type.String(),
    topic_names: Type.Array(Type.String(), {
      description: "Up to five topics that it's behind on.",
    }),
    member_count: Type.Integer(),
    lag: Type.Integer(),
    backlog_ms: nullable(
      Type.Integer({ description: "Time to read the lag at the last hour's average rate." }),
    ),
    lag_series: values("The lag of the last hour, oldest first. Empty on Apache Kafka."),
    reason: Type.String(),
  },
  { title: "LaggingGroup" },
);

/** Groups with members come first: the lag of an abandoned group grows without harm. */
export async function laggingGroups(
  lags: Facts<GroupLag>,
  curvesOf: (group: string) => Promise<Curves | undefined>,
): Promise<Static<typeof LaggingGroup>[]> {
  const behind = [...lags.known.values].filter(([, { lag }]) => (lag ?? 0) > 0);
  const ids = behind
    .sort(([, a], [, b]) => Math.sign(b.members) - Math.sign(a.members) || b.lag! - a.lag!)
    .slice(0, CANDIDATES_MAX)
    .map(([id]) => id);
  await lags.freshen(ids);
  const rows = await Promise.all(
    ids.map(async (id) => {
      const [group, curves] = [lags.known.values.get(id), await curvesOf(id)];
      const lag = group?.lag ?? 0;
      if (group === undefined || lag === 0) return [];
      if (group.members > 0 && curves !== undefined && isKeepingUp(lag, curves)) return [];
      const rate = group.members === 0 || curves === undefined ? 0 : readRateOf(curves);
      const topics = group.topics.filter((each) => (each.lag ?? 0) > 0).slice(0, TOPICS_NAMED_MAX);
      return {
        ...{ consumer_group_id: id, member_count: group.members, lag },
        topic_names: topics.map(({ topic }) => topic),
        backlog_ms: rate > 0 ? Math.round((1_000 * lag) / rate) : null,
        lag_series: [...(curves?.values.lag ?? [])],
        reason: reasonOf(group, curves),
      };
    }),
  );
  return rows.flat().slice(0, SHOWN_MAX);
}

function reasonOf({ members, state, partitions }: GroupLag, curves: Curves | undefined): string {
  if (members === 0) return "It has no members, so nothing is being read. Start a consumer.";
  if (state !== "Stable") return "It is rebalancing, which pauses some or all of its partitions.";
  const read = members === 1 ? "reads" : "read";
  return (
    lagSentences(curves)[0] ??
    `${counted(members, "member")} ${read} ${counted(partitions, "partition")}.`
  );
}

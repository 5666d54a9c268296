// Picks the groups that are furthest behind, and says why. Only a few are looked at closely.

import Type from "typebox";
import type { Static } from "typebox";
import { isKeepingUp, readRateOf } from "../../../reports/group-explanation.ts";
import type { Curves } from "../../../reports/series.ts";
import { lagGrowthOf, latest } from "../../../reports/series.ts";
import { counted } from "../../../reports/text.ts";
import type { Facts } from "../../catalog/facts.ts";
import type { GroupLag } from "../../catalog/group-facts.ts";
import { nullable } from "../../schemas.ts";
import { values } from "./series.ts";

const CANDIDATES_MAX = 8;
/** Five minutes. */
const RECENT_STEPS = 30;
const SHOWN_MAX = 5;
const TOPICS_NAMED_MAX = 5;

export const LaggingGroup = Type.Object(
  {
    consumer_group_id: Type.String(),
    topic_names: Type.Array(Type.String(), {
      description: "Up to five topics that it's behind on.",
    }),
    members_count: Type.Integer(),
    lag: Type.Integer(),
    backlog_ms: nullable(
      Type.Integer({ description: "Time to read the lag at the rate of the last five minutes." }),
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
      const recent = curves && latest(curves, RECENT_STEPS);
      const lag = group?.lag ?? 0;
      if (group === undefined || lag === 0) return [];
      if (group.members > 0 && recent !== undefined && isKeepingUp(lag, recent)) return [];
      const rate = group.members === 0 || recent === undefined ? 0 : readRateOf(recent);
      const topics = group.topics.filter((each) => (each.lag ?? 0) > 0).slice(0, TOPICS_NAMED_MAX);
      return {
        ...{ consumer_group_id: id, members_count: group.members, lag },
        topic_names: topics.map(({ topic }) => topic),
        backlog_ms: rate > 0 ? Math.round((1_000 * lag) / rate) : null,
        lag_series: [...(curves?.values.lag ?? [])],
        reason: reasonOf(group, recent),
      };
    }),
  );
  return rows.flat().slice(0, SHOWN_MAX);
}

function reasonOf({ members, state, partitions }: GroupLag, curves: Curves | undefined): string {
  if (members === 0) return "It has no members. Start a consumer.";
  if (state !== "Stable") return "It's rebalancing, which pauses partitions.";
  const growth = lagGrowthOf(curves);
  if (curves === undefined || growth === null) {
    return `${counted(members, "member")} ${members === 1 ? "reads" : "read"} ${counted(partitions, "partition")}.`;
  }
  const rate = (perSecond: number): string =>
    perSecond.toLocaleString("en-US", { maximumSignificantDigits: 3 });
  const read = readRateOf(curves);
  if (read === 0) return "It commits no offsets. Check whether it's stuck.";
  if (growth > 0)
    return `It reads ${rate(read)} records/s, but ${rate(read + growth)} arrive. Add consumers.`;
  return growth < 0 ? `It's catching up by ${rate(-growth)} records/s.` : "Its lag is steady.";
}

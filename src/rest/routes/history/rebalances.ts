// Explains why a group rebalanced, as `gofka groups explain` does.

import Type from "typebox";
import { episodesOf, lagSentences } from "../../../reports/group-explanation.ts";
import { shortened } from "../../../reports/changes.ts";
import { clusterRoute } from "../../route.ts";
import { Long, Name, nullable } from "../../schemas.ts";
import { askHistory, missingNodes } from "./ask-history.ts";

const EPISODES_MAX = 20;
/** Enough for many episodes, and cheap enough for a page that polls. */
const EVENTS_MAX = 1_000;

const Episode = Type.Object(
  {
    from_ms: Long,
    to_ms: Long,
    rebalances_count: Type.Integer(),
    sentences: Type.Array(Type.String(), {
      description: "What happened, and which members caused delays.",
    }),
    advice: Type.Array(Type.String()),
  },
  { title: "RebalanceEpisode" },
);

export const explainGroup = clusterRoute(
  {
    id: "explainGroup",
    method: "GET",
    path: "/consumer-groups/{consumer_group_id}/explanation",
    tag: "History",
    summary: "Explain why a group rebalanced, and how its lag has developed",
    params: { consumer_group_id: Name },
    response: Type.Object(
      {
        kind: Type.Literal("GofkaGroupExplanation"),
        lag_sentence: nullable(Type.String({ description: "The trend of the last hour." })),
        episodes: Type.Array(Episode, {
          description: "The newest 20 series of rebalances, newest first.",
        }),
        complete_since_ms: nullable(Long),
        missing_node_ids: Type.Array(Type.Integer()),
      },
      { title: "GofkaGroupExplanation" },
    ),
  },
  async ({ caller: { admin }, params: { consumer_group_id: group } }) => {
    const history = await askHistory(admin, { group, curves: "hour", limit: EVENTS_MAX });
    return {
      kind: "GofkaGroupExplanation" as const,
      lag_sentence: lagSentences(history.curves)[0] ?? null,
      episodes: episodesOf(history.events)
        .slice(0, EPISODES_MAX)
        .map(({ fromMs, toMs, rebalances, what, advice }) => ({
          ...{ from_ms: fromMs, to_ms: toMs, rebalances_count: rebalances },
          sentences: what.map(shortened),
          advice: advice.map(shortened),
        })),
      complete_since_ms: history.completeSinceMs,
      missing_node_ids: await missingNodes(admin, history),
    };
  },
);

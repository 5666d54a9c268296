// Time series of a topic, a group or the whole cluster, from the nodes' memory.

import Type from "typebox";
import { perSecond, stepMsOf } from "../../../reports/series.ts";
import { ApiError } from "../../errors.ts";
import { clusterRoute } from "../../route.ts";
import { Long, Name, nullable, oneOf, TopicName } from "../../schemas.ts";
import { askCurves } from "./ask-history.ts";

/** Oldest first. Null marks an unknown value. */
export const values = (description: string) => Type.Array(nullable(Type.Number()), { description });

const Span = oneOf(["hour", "day"]);

export const getSeries = clusterRoute(
  {
    id: "getSeries",
    method: "GET",
    path: "/series",
    tag: "History",
    summary: "Get throughput or lag over time, for a topic, a group or the whole cluster",
    query: {
      topic_name: Type.Optional(TopicName),
      consumer_group_id: Type.Optional(Name),
      span: Type.Optional(Span),
    },
    response: Type.Object(
      {
        kind: Type.Literal("GofkaSeries"),
        span: Span,
        step_ms: Type.Integer(),
        until_ms: nullable(Long),
        records_per_second: values(
          "Records written. Each series is oldest first, and empty without data or permission.",
        ),
        bytes: values("Size on the leaders."),
        lag: values("A group's lag in records."),
        read_per_second: values("Records that a group has read."),
      },
      { title: "GofkaSeries" },
    ),
  },
  async ({ caller, query: { span = "hour", topic_name: topic, consumer_group_id: group } }) => {
    if (topic !== undefined && group !== undefined) {
      throw new ApiError(400, "use only one of topic_name and consumer_group_id");
    }
    const subject =
      topic !== undefined ? { topic } : group !== undefined ? { group } : { total: true };
    const curves = await askCurves(caller.admin, { ...subject, curves: span });
    return {
      ...{ kind: "GofkaSeries" as const, span, step_ms: stepMsOf(span) },
      until_ms: curves?.untilMs ?? null,
      records_per_second: perSecond(curves, "records"),
      bytes: curves?.values.bytes ?? [],
      lag: curves?.values.lag ?? [],
      read_per_second: perSecond(curves, "read"),
    };
  },
);

// The history as a list of changes, and as marks for a timeline.

import Type from "typebox";
import type { Static } from "typebox";
import type { HistoryQuery } from "../../../../clients/node/src/index.ts";
import { wallMs } from "../../../../protocol/src/base/timers.ts";
import type { Change } from "../../../reports/changes.ts";
import { changeKinds, changesOf, severities, shortened } from "../../../reports/changes.ts";
import { isInternal, sentenceOf, subjectOf } from "../../../reports/event-sentences.ts";
import type { Caller } from "../../caller.ts";
import { ApiError } from "../../errors.ts";
import type { ListOptions } from "../../lists.ts";
import { listFields, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { Long, Name, Natural, nullable, oneOf, TopicName } from "../../schemas.ts";
import { askHistory, missingNodes, noHistory } from "./ask-history.ts";
import { Watcher } from "./watcher.ts";

const MARKS_MAX = 400;
const HOUR_MS = 3_600_000;

const Severity = oneOf(severities);

export const ChangeData = Type.Object(
  {
    type: oneOf(changeKinds),
    severity: Severity,
    from_ms: Long,
    to_ms: Long,
    subject: Type.String({ description: "For example `orders:0-5` or `node 2`." }),
    sentence: Type.String(),
    because: nullable(Type.String()),
    by: nullable(Type.String({ description: "The requester's user, client id and address." })),
    topic_name: nullable(Type.String({ description: "Set if the change concerns one topic." })),
    consumer_group_id: nullable(Type.String()),
    node_id: nullable(Type.Integer()),
    events_count: Type.Integer(),
    events: Type.Array(
      Type.Object({ at_ms: Long, subject: Type.String(), sentence: Type.String() }),
      { description: "The newest 20 of the events that make up the change." },
    ),
  },
  { title: "Change" },
);

export function changeData(change: Change): Static<typeof ChangeData> {
  const { severity, subject, sentence, because, by, topics } = change;
  return {
    ...{ type: change.kind, severity, from_ms: change.fromMs, to_ms: change.toMs },
    ...{ subject, sentence, because, by },
    topic_name: topics.length === 1 ? topics[0]! : null,
    consumer_group_id: change.group,
    node_id: change.node,
    events_count: change.eventCount,
    events: change.events.map((event) => ({
      at_ms: event.atMs,
      subject: shortened(subjectOf(event)),
      sentence: shortened(sentenceOf(event)),
    })),
  };
}

const coverage = {
  complete_since_ms: nullable(Type.Integer({ description: "Earlier changes aren't included." })),
  is_cut: Type.Boolean({ description: "Older changes exist. Ask with an earlier `to_ms`." }),
  missing_node_ids: Type.Array(Type.Integer(), {
    description: "Nodes that didn't respond. Rebalances that they recorded are missing.",
  }),
};

/** Answers from the caller's cache of the newest changes. Returns undefined if they don't suffice. */
async function cachedChanges(caller: Caller, { fromMs = 0, toMs = Infinity }: HistoryQuery) {
  const { recent, missingNodes: missing } = await caller.state(Watcher).poll();
  if (recent === null) throw noHistory();
  const { changes, completeSinceMs, isCut } = recent.read();
  const startMs = isCut ? (completeSinceMs ?? Infinity) : 0;
  if (toMs < startMs || changes.some((change) => change.fromMs <= toMs && toMs < change.toMs))
    return undefined;
  return {
    changes: changes.filter((change) => change.toMs >= fromMs && change.toMs <= toMs),
    complete_since_ms: completeSinceMs,
    is_cut: startMs > fromMs,
    missing_node_ids: missing,
  };
}

async function findChanges(caller: Caller, query: HistoryQuery, showsInternal: boolean) {
  const isPlain = (query.topic ?? query.group ?? query.node) === undefined && !showsInternal;
  const cached = isPlain ? await cachedChanges(caller, query) : undefined;
  if (cached !== undefined) return cached;
  const history = await askHistory(caller.admin, query);
  return {
    changes: changesOf(history.events.filter((event) => showsInternal || !isInternal(event))),
    complete_since_ms: history.completeSinceMs,
    is_cut: history.isCut,
    missing_node_ids: await missingNodes(caller.admin, history),
  };
}

const changeList: ListOptions<Change> = {
  text: ({ subject, sentence, because, by, topics }) =>
    [subject, sentence, because, by, ...topics].join(" "),
  sorts: { age: ({ toMs }) => -toMs, subject: ({ subject }) => subject },
};

const listChanges = clusterRoute(
  {
    id: "listChanges",
    method: "GET",
    path: "/history",
    tag: "History",
    summary: "List what changed and why, newest first",
    query: {
      topic_name: Type.Optional(TopicName),
      consumer_group_id: Type.Optional(Name),
      node_id: Type.Optional(Natural),
      type: Type.Optional(oneOf(changeKinds)),
      from_ms: Type.Optional(Long),
      to_ms: Type.Optional(Long),
      include_internal: Type.Optional(Type.Boolean()),
      ...listQuery(changeList),
    },
    response: Type.Object(
      { ...listFields("GofkaChangeList", ChangeData), ...coverage },
      { title: "GofkaChangeList" },
    ),
  },
  async (request) => {
    const {
      topic_name: topic,
      consumer_group_id: group,
      node_id: node,
      type,
      from_ms: fromMs,
      to_ms: toMs,
    } = request.query;
    if ([topic, group, node].filter((each) => each !== undefined).length > 1) {
      throw new ApiError(400, "use only one of topic_name, consumer_group_id and node_id");
    }
    const given = Object.entries({ topic, group, node, fromMs, toMs }).filter(
      ([, value]) => value !== undefined,
    );
    const showsInternal = request.query.include_internal ?? topic !== undefined;
    const { changes, ...rest } = await findChanges(
      request.caller,
      Object.fromEntries(given),
      showsInternal,
    );
    // Changes at the same time keep their order, newest first.
    const wanted = changes.filter(({ kind }) => kind === (type ?? kind)).reverse();
    const { metadata, data } = pageOf(request, wanted, changeList);
    return { kind: "GofkaChangeList" as const, metadata, data: data.map(changeData), ...rest };
  },
);

const Mark = Type.Object(
  {
    at_ms: Type.Integer({ description: "The end of the last change that the mark stands for." }),
    severity: Severity,
    count: Type.Integer({ description: "Number of changes." }),
    sentence: Type.String({ description: "The most severe of the changes." }),
  },
  { title: "TimelineMark" },
);

const getTimeline = clusterRoute(
  {
    id: "getTimeline",
    method: "GET",
    path: "/timeline",
    tag: "History",
    summary: "Get up to 400 marks for the changes in a period",
    query: {
      span_ms: Type.Optional(
        Type.Integer({
          minimum: 1_000,
          maximum: 366 * 24 * HOUR_MS,
          description: "Default: one hour.",
        }),
      ),
      to_ms: Type.Optional(Long),
    },
    response: Type.Object(
      {
        kind: Type.Literal("GofkaTimeline"),
        from_ms: Long,
        to_ms: Long,
        marks: Type.Array(Mark),
        ...coverage,
      },
      { title: "GofkaTimeline" },
    ),
  },
  async ({ caller, query: { span_ms: spanMs = HOUR_MS, to_ms: givenMs } }) => {
    const fromMs = Math.max(0, (givenMs ?? wallMs()) - spanMs);
    const period = { fromMs, ...(givenMs !== undefined && { toMs: givenMs }) };
    const { changes, ...rest } = await findChanges(caller, period, false);
    const slotMs = changes.length > MARKS_MAX ? spanMs / (MARKS_MAX - 1) : 1;
    const slots = Map.groupBy(changes, ({ toMs }) => Math.floor(toMs / slotMs));
    const marks = [...slots.values()].map(markOf).sort((a, b) => a.at_ms - b.at_ms);
    return {
      kind: "GofkaTimeline" as const,
      from_ms: fromMs,
      to_ms: givenMs ?? wallMs(),
      marks: marks.slice(-MARKS_MAX),
      ...rest,
    };
  },
);

function markOf(changes: readonly Change[]): Static<typeof Mark> {
  const rank = ({ severity }: Change): number => severities.indexOf(severity);
  const { severity, subject, sentence } = changes.reduce((worst, each) =>
    rank(each) > rank(worst) ? each : worst,
  );
  return {
    at_ms: changes.at(-1)!.toMs,
    severity,
    count: changes.length,
    sentence: `${subject}: ${sentence}`,
  };
}

export const changeRoutes = [listChanges, getTimeline];

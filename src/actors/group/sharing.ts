// One rebalance from its beginning to its end: who came and went meanwhile, and whom the others waited for. It is told to
// the history of the node when the group reads on, or has nobody left.

import type { LateMember, MemberChange } from "../../../protocol/src/kafka/history-event.ts";
import { historyRef } from "../history/messages.ts";
import { stateOf } from "./consumer/consumer-group.ts";
import type { RebalanceCause } from "./messages.ts";
import type { Causer } from "./rebalances.ts";
import type { GroupState } from "./state.ts";

const CHANGES_MAX = 50;
const LATE_KEPT = 3;

/** By the monotonic clock. */
export type Sharing = {
  readonly sinceMs: number;
  readonly changes: MemberChange[];
  changeCount: number;
  /** Who has done its part, and when half of them had. */
  readonly heard: Set<string>;
  halfMs: number | null;
  /** The latest first. */
  readonly last: LateMember[];
};

const doings: { readonly [Cause in RebalanceCause]?: MemberChange["did"] } = {
  "member joined": "joined",
  "member left": "left",
  "session expired": "timed out",
  "join not repeated in time": "late",
  "no assignment asked for in time": "late",
  "partitions not given up in time": "late",
  "static member returned": "came back",
  "subscription changed": "reads other topics",
};

/** Of one that causes a rebalance, or that comes or goes while there is one. */
export function noteMember(g: GroupState, cause: RebalanceCause, member: Causer | undefined): void {
  const sharing = (g.sharing ??= {
    sinceMs: g.environment.monotonicMs(),
    ...{ changes: [], changeCount: 0 },
    ...{ heard: new Set<string>(), halfMs: null, last: [] },
  });
  const did = doings[cause];
  if (member === undefined || did === undefined) return;
  sharing.changeCount += 1;
  if (sharing.changes.length >= CHANGES_MAX) return;
  const { clientId: client, memberId, clientHost: host } = member;
  sharing.changes.push({ client, member: memberId, host, did });
}

/** One whom the others wait for has done its part. */
export function noteHeard(g: GroupState, who: Causer | undefined): void {
  const { sharing } = g;
  if (sharing === undefined || who === undefined || sharing.heard.has(who.memberId)) return;
  const { heard, last, sinceMs } = sharing;
  const { clientId: client, memberId: member, clientHost: host } = who;
  const afterMs = Math.round(g.environment.monotonicMs() - sinceMs);
  heard.add(member);
  if (2 * heard.size >= (g.consumer ?? g.classic).members.size) sharing.halfMs ??= afterMs;
  last.unshift({ client, member, host, afterMs });
  if (last.length > LATE_KEPT) last.pop();
}

/** Whose heartbeat has ended the wait of a consumer group. The others have read on meanwhile, as far as they could. */
export function noteReconciled(g: GroupState, memberId: string): void {
  const { consumer, sharing } = g;
  if (sharing === undefined || consumer === undefined || stateOf(consumer) !== "Stable") return;
  const member = consumer.members.get(memberId);
  noteHeard(g, member && { ...member, groupInstanceId: member.instanceId });
  // Nobody has looked at the others.
  sharing.halfMs = null;
}

export function tellIfShared(g: GroupState): void {
  const { sharing, consumer, classic } = g;
  if (sharing === undefined) return;
  const state = consumer === undefined ? classic.state : stateOf(consumer);
  if (state !== "Stable" && state !== "Empty") return;
  g.sharing = undefined;
  const { sinceMs, changes, changeCount, halfMs, last } = sharing;
  const event = {
    what: "shared",
    group: g.groupId,
    generation: consumer?.groupEpoch ?? classic.generationId,
    tookMs: Math.round(g.environment.monotonicMs() - sinceMs),
    members: (consumer ?? classic).members.size,
    ...{ changes, changeCount, halfMs, last, atMs: g.environment.wallMs() },
  } as const;
  g.out.tell(historyRef(), "noted", { events: [event] });
}

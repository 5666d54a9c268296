// Reads the progress of the groups that this worker coordinates: their committed offsets, and the
// start and end offsets of those partitions on any node.

import { lagOf } from "../../../protocol/src/base/lag.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { Effect, Routine } from "../../runtime/routine.ts";
import { ask, askAll, askEffect, giveWay } from "../../runtime/routine.ts";
import type { Inventory, PlaceOfPartition } from "../broker/messages.ts";
import { brokerRef } from "../broker/messages.ts";
import type { GroupCoordinatorProtocol } from "../group-coordinator/messages.ts";
import { groupCoordinatorRef } from "../group-coordinator/messages.ts";
import type { FetchOffsetsReply, ListedGroup, Refused } from "../group/messages.ts";
import { isRefused } from "../group/messages.ts";
import type { PartitionReading } from "../partition/messages.ts";
import { partitionRef } from "../partition/messages.ts";
import { GROUP_CELLS } from "./cells.ts";
import type { Extent, RemoteOffsets, Place } from "./remote-offsets.ts";
import type { GroupChoice, GroupsReading } from "./messages.ts";

const AT_ONCE = 100;
const WITHIN_MS = 10_000;

type Listed = GroupCoordinatorProtocol["listGroups"]["reply"];
type Committed = {
  readonly group: number;
  readonly topicName: string;
  readonly index: number;
  readonly offset: number;
};

/** Keyed by `<topic>-<index>`. Unknown extents are left out. */
type Extents = Map<string, Extent>;

export class GroupReader {
  readonly #nodeId: number;
  readonly #workerIndex: number;
  readonly #remoteOffsets: RemoteOffsets;

  constructor(nodeId: number, workerIndex: number, remoteOffsets: RemoteOffsets) {
    this.#nodeId = nodeId;
    this.#workerIndex = workerIndex;
    this.#remoteOffsets = remoteOffsets;
  }

  *read(inventory: Inventory, only?: GroupChoice): Routine<GroupsReading> {
    const named = new Set(only?.groupIds);
    let othersLeft = only?.othersMax ?? Infinity;
    const isChosen = ({ groupId }: ListedGroup): boolean => named.has(groupId) || othersLeft-- > 0;
    const groups: ListedGroup[] = [];
    const committed: Committed[] = [];
    for (const [topicId, index] of inventory.coordinators) {
      const ref = groupCoordinatorRef(topicId, index);
      const listed = yield* ask(ref, "listGroups", { states: [], types: [] }, WITHIN_MS);
      const found = listed.ok ? (listed.value as Listed).groups.filter(isChosen) : [];
      const first = groups.length;
      groups.push(...found);
      committed.push(...(yield* committedBy(ref, found, first)));
    }
    const extents = yield* this.#extentsOf(committed, inventory);
    return tableOf(groups, committed, extents);
  }

  *#extentsOf(committed: readonly Committed[], inventory: Inventory): Routine<Extents> {
    const wanted = new Map(committed.map((each) => [keyOf(each), each]));
    const partitions = [...wanted.values()].map(({ topicName, index }) => ({ topicName, index }));
    const broker = brokerRef(this.#workerIndex);
    const located = yield* ask(broker, "locate", { partitions }, WITHIN_MS);
    const places = located.ok ? located.value.places : [];
    const extents: Extents = new Map();
    const keys = [...wanted.keys()];
    const note = (found: readonly Extent[], { at }: Led): void =>
      found.forEach((extent, i) => extent.end >= 0 && extents.set(keys[at[i]!]!, extent));
    const byLeader = ledBy(places, partitions);
    const own = byLeader.get(this.#nodeId);
    byLeader.delete(this.#nodeId);
    if (own !== undefined) note(yield* extentsHere(own.places), own);
    const asked = new Map([...byLeader].map(([nodeId, { places: far }]) => [nodeId, far]));
    const far = yield* this.#remoteOffsets.of(asked, inventory.brokers);
    for (const [nodeId, led] of byLeader) note(far.get(nodeId) ?? [], led);
    return extents;
  }
}

/** Reads the extents of partitions that this node leads, on any worker. */
export function* extentsHere(places: readonly Place[]): Routine<readonly Extent[]> {
  const extents: Extent[] = [];
  for (let from = 0; from < places.length; from += AT_ONCE) {
    const questions = places
      .slice(from, from + AT_ONCE)
      .map(([topicId, index]) => askEffect(partitionRef(topicId, index), "read", {}, Infinity));
    for (const answer of yield* askAll<PartitionReading>(questions)) {
      const isKnown = answer.ok && answer.value.isOpen;
      const { logStartOffset: start, highWatermark: end } = isKnown ? answer.value : unknown;
      extents.push({ start, end });
    }
    yield* giveWay();
  }
  return extents;
}

const unknown = { logStartOffset: 0, highWatermark: -1 };

type Led = { readonly places: Place[]; readonly at: number[] };

function ledBy(
  places: readonly (PlaceOfPartition | null)[],
  partitions: readonly { readonly index: number }[],
): Map<number, Led> {
  const led = new Map<number, Led>();
  places.forEach((place, at) => {
    if (place === null || place.leaderId < 0) return;
    const all = led.get(place.leaderId) ?? { places: [], at: [] };
    led.set(place.leaderId, all);
    all.places.push([place.topicId, partitions[at]!.index]);
    all.at.push(at);
  });
  return led;
}

function* committedBy(
  ref: ReturnType<typeof groupCoordinatorRef>,
  groups: readonly ListedGroup[],
  first: number,
): Routine<readonly Committed[]> {
  const committed: Committed[] = [];
  for (let from = 0; from < groups.length; from += AT_ONCE) {
    const questions: Effect[] = groups.slice(from, from + AT_ONCE).map(({ groupId }) => {
      const all = { memberId: null, memberEpoch: -1, requireStable: false, topics: null };
      return askEffect(ref, "fetchOffsets", { groupId, ...all }, WITHIN_MS);
    });
    const answers = yield* askAll<FetchOffsetsReply | Refused>(questions);
    answers.forEach((answer, at) => committed.push(...offsetsIn(answer, first + from + at)));
    yield* giveWay();
  }
  return committed;
}

function offsetsIn(answer: Outcome<FetchOffsetsReply | Refused>, group: number): Committed[] {
  if (!answer.ok || isRefused(answer.value)) return [];
  return answer.value.topics.flatMap(({ name: topicName, partitions }) =>
    partitions
      .filter(({ offset }) => offset >= 0)
      .map(({ partitionIndex: index, offset }) => {
        return { group, topicName, index, offset: Number(offset) };
      }),
  );
}

function keyOf({ topicName, index }: Pick<Committed, "topicName" | "index">): string {
  return `${topicName}-${index}`;
}

function tableOf(
  groups: readonly ListedGroup[],
  committed: readonly Committed[],
  extents: Extents,
): GroupsReading {
  const topics = new Map<string, number>();
  const cells = new Float64Array(committed.length * GROUP_CELLS);
  committed.forEach((each, row) => {
    const { group, topicName, index, offset } = each;
    const topic = topics.get(topicName) ?? topics.size;
    topics.set(topicName, topic);
    const { start, end } = extents.get(keyOf(each)) ?? { start: 0, end: -1 };
    const lag = end < 0 ? -1 : lagOf(offset, start, end);
    cells.set([group, topic, index, offset, end, lag], row * GROUP_CELLS);
  });
  return { groups, topics: [...topics.keys()], cells: new Uint8Array(cells.buffer) };
}

// A worker's meter. It queries the actors on its worker, yielding between steps so that clients
// aren't delayed. Concurrent requests for partitions or groups share one reading.
//
//   groups.ts          committed offsets and lag
//   remote-offsets.ts  offsets of partitions on other nodes

import type {
  ActorKind,
  BulkCasts,
  Environment,
  Handlers,
  Outbox,
  ReplyTo,
} from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, giveWay } from "../../runtime/routine.ts";
import type { Inventory } from "../broker/messages.ts";
import { brokerRef } from "../broker/messages.ts";
import { durabilityRef } from "../durability/messages.ts";
import { frontDoorRef } from "../front-door/messages.ts";
import { transactionLinkRef } from "../transaction-link/messages.ts";
import { RemoteOffsets } from "./remote-offsets.ts";
import { extentsHere, GroupReader } from "./groups.ts";
import type { GroupChoice, MeterProtocol, PartitionsReading, WorkerReading } from "./messages.ts";
import { meterKind } from "./messages.ts";

export type MeterSettings = { readonly nodeId: number };

type Kind = keyof MeterProtocol;
type Self = MeterProtocol & BulkCasts;
type Reply<K extends Kind> = ReplyTo<MeterProtocol[K]["reply"]>;

/** Querying a disk's free space can be slow. */
const WITHIN_MS = 5_000;

const nothingHere: Inventory = {
  coordinators: [],
  brokers: [],
  isrShrinks: 0,
  isrExpands: 0,
  isrRefusals: 0,
  metadataTimes: new Uint8Array(0),
  metadataSizes: new Uint8Array(0),
  cleaner: { idleMs: 0, dirtyRatioMax: 0, passMsMax: 0, keptRatio: 0 },
};

class Meter implements Handlers<Self> {
  readonly #out: Outbox<Self>;
  readonly #remoteOffsets: RemoteOffsets;
  readonly #groups: GroupReader;
  /** Callers waiting for a reading in progress. */
  readonly #waiting = new Map<Kind, ReplyTo<unknown>[]>();

  constructor({ nodeId }: MeterSettings, out: Outbox<Self>, environment: Environment) {
    this.#out = out;
    this.#remoteOffsets = new RemoteOffsets(out, environment);
    this.#groups = new GroupReader(nodeId, out.workerIndex, this.#remoteOffsets);
  }

  /**
   * Each caller gets its own reading, so that it can be transferred to another thread without a
   * copy.
   */
  onRead(_: unknown, replyTo: Reply<"read">): void {
    this.#out.run(this.#answerOne(replyTo, this.#readWorker()));
  }

  *#answerOne<R>(replyTo: ReplyTo<R>, reading: Routine<R>): Routine<void> {
    this.#out.reply(replyTo, yield* reading);
  }

  onReadPartitions(_: unknown, replyTo: Reply<"readPartitions">): void {
    this.#answer("readPartitions", replyTo, () => this.#readPartitions());
  }

  onReadGroups({ only }: MeterProtocol["readGroups"]["args"], replyTo: Reply<"readGroups">): void {
    if (only === undefined) this.#answer("readGroups", replyTo, () => this.#readGroups());
    else this.#out.run(this.#answerOne(replyTo, this.#readGroups(only)));
  }

  #answer(kind: Kind, replyTo: ReplyTo<unknown>, read: () => Routine<unknown>): void {
    const waiting = this.#waiting.get(kind);
    if (waiting !== undefined) return void waiting.push(replyTo);
    this.#waiting.set(kind, [replyTo]);
    this.#out.run(this.#answerAll(kind, read()));
  }

  *#answerAll(kind: Kind, reading: Routine<unknown>): Routine<void> {
    const value = yield* reading;
    const waiting = this.#waiting.get(kind) ?? [];
    this.#waiting.delete(kind);
    for (const replyTo of waiting) this.#out.reply(replyTo, value);
  }

  /** Returns an empty reading until the broker actor exists. */
  *#readPartitions(): Routine<PartitionsReading> {
    const asked = yield* ask(brokerRef(this.#out.workerIndex), "readPartitions", {}, Infinity);
    return asked.ok ? asked.value : { topics: [], cells: new Uint8Array(0) };
  }

  *#readInventory(): Routine<Inventory> {
    const asked = yield* ask(brokerRef(this.#out.workerIndex), "inventory", {}, Infinity);
    return asked.ok ? asked.value : nothingHere;
  }

  *#readGroups(only?: GroupChoice) {
    return yield* this.#groups.read(yield* this.#readInventory(), only);
  }

  /** Yields between the slow steps. */
  *#readWorker(): Routine<WorkerReading> {
    const { workerIndex } = this.#out;
    const inventory = yield* this.#readInventory();
    const { isrShrinks, isrExpands, isrRefusals } = inventory;
    const { cleaner, metadataTimes, metadataSizes } = inventory;
    const door = frontDoorRef(workerIndex);
    const counters = yield* ask(door, "readCounters", {}, WITHIN_MS);
    const memory = yield* ask(door, "counters", {}, WITHIN_MS);
    const durability = yield* ask(durabilityRef(workerIndex), "read", {}, WITHIN_MS);
    const joins = yield* ask(transactionLinkRef(workerIndex), "read", {}, WITHIN_MS);
    yield* giveWay();
    const partitions = yield* this.#readPartitions();
    yield* giveWay();
    const directories = workerIndex === 0 ? yield* this.#directories() : [];
    yield* giveWay();
    return {
      partitions,
      counters: counters.ok ? counters.value : null,
      door: memory.ok ? memory.value : null,
      syncs: durability.ok ? durability.value.syncs : new Uint8Array(0),
      syncsWaiting: durability.ok ? durability.value.waiting : 0,
      isrShrinks,
      isrExpands,
      isrRefusals,
      joinTimes: joins.ok ? joins.value.times : new Uint8Array(0),
      joinsFailed: joins.ok ? joins.value.failed : 0,
      cleaner,
      metadataTimes,
      metadataSizes,
      directories,
    };
  }

  *#directories(): Routine<WorkerReading["directories"]> {
    const broker = brokerRef(this.#out.workerIndex);
    const described = yield* ask(broker, "describeLogDirectories", {}, WITHIN_MS);
    return described.ok ? described.value.directories : [];
  }

  // ------------------------------------------------------------ meters of other nodes

  onBulkOpened(peer: BulkCasts["bulkOpened"]["args"]): void {
    this.#remoteOffsets.opened(peer);
  }

  onBulkClosed(peer: BulkCasts["bulkClosed"]["args"]): void {
    this.#remoteOffsets.closed(peer);
  }

  onBulkMessage({ message, ...from }: BulkCasts["bulkMessage"]["args"]): void {
    const question = this.#remoteOffsets.receive(message);
    if (question !== undefined) this.#out.run(this.#answerOther(from, question));
  }

  *#answerOther(
    from: BulkCasts["bulkOpened"]["args"],
    { id, places }: NonNullable<ReturnType<RemoteOffsets["receive"]>>,
  ): Routine<void> {
    this.#remoteOffsets.answer(from, id, yield* extentsHere(places));
  }

  onBulkFull(): void {}
  onBulkDrained(): void {}
}

export const meterActor: ActorKind<Self, MeterSettings> = {
  kind: meterKind,
  create: (settings, out, environment) => new Meter(settings, out, environment),
  placeOn: (key) => Number(key),
  mailbox: { messagesMax: 10_000, bytesMax: 64 * 1024 * 1024 },
};

// The durability actor: group commit. Actors ask it to sync a path. A sync covers every request
// made before it started, and later requests wait for the next one. Only `startSync` knows how a
// file is synced, so that a journal shared by all files of a worker could replace it.
//
// A path is tracked while it's in one of these states:
//
//   queued   waiting for a free slot; a new request joins the coming sync
//   syncing  a new request waits for the next sync, because this one may miss its bytes
//   failed   permanently, until `forget`: after a failed sync the kernel may have marked the lost
//            pages clean, and a second sync would report success
//
// Each data directory has its own queue, so a hung disk only delays its own files.

import { HISTOGRAM_CELLS, observe } from "../../base/histogram.ts";
import { innermostFirst, rootOf } from "../../base/roots.ts";
import type { Fault, Outcome } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import type {
  ActorKind,
  Cast,
  Environment,
  Handlers,
  Outbox,
  ReplyTo,
} from "../../runtime/actor.ts";
import { disk } from "../../runtime/routine.ts";
import type { DurabilityProtocol } from "./messages.ts";
import { durabilityKind } from "./messages.ts";

/**
 * Concurrent syncs per data directory: as many as there are waiting files, within these bounds.
 * With many files, concurrency keeps the device's queue busy. With few, it would only make each
 * sync cover less. Each sync also occupies a thread of the pool that other file operations need.
 */
export const SYNCS_IN_FLIGHT = { atLeast: 4, atMost: 16 };

function syncsAllowed(waitingFiles: number): number {
  return Math.min(SYNCS_IN_FLIGHT.atMost, Math.max(SYNCS_IN_FLIGHT.atLeast, waitingFiles));
}

type SyncReply = ReplyTo<Outcome<null>>;

export type DurabilitySettings = {
  readonly logDirectories: readonly string[];
};

/** The files of one data directory that wait for a sync, and the number of syncs in flight. */
type SyncQueue = { readonly files: FileState[]; inFlight: number };

/** A file that has waiting requests, or whose sync has failed. */
type FileState = {
  readonly path: string;
  readonly queue: SyncQueue;
  readonly id: number;
  /** Requests that the sync in flight covers. */
  served: SyncReply[];
  /** Requests that wait for the next sync. */
  waiting: SyncReply[];
  syncing: boolean;
  startedMs: number;
  fault: Fault | undefined;
};

type DurabilityEvents = {
  syncEnded: Cast<{ outcome: Outcome<null>; context: { id: number } }>;
};
type Self = DurabilityProtocol & DurabilityEvents;

export class Durability implements Handlers<Self> {
  private readonly out: Outbox<Self>;
  private readonly byPath = new Map<string, FileState>();
  /** Separate from `byPath`, because a file can be forgotten while its sync is in flight. */
  private readonly syncing = new Map<number, FileState>();
  private readonly roots: readonly string[];
  private readonly queues = new Map<string, SyncQueue>();
  private nextId = 1;
  private readonly environment: Pick<Environment, "monotonicMs">;
  private readonly syncs = new Float64Array(HISTOGRAM_CELLS);

  constructor(
    { logDirectories }: DurabilitySettings,
    out: Outbox<Self>,
    environment: Pick<Environment, "monotonicMs">,
  ) {
    this.environment = environment;
    this.roots = innermostFirst(logDirectories);
    this.out = out;
  }

  onSync({ path }: { path: string }, replyTo: SyncReply): void {
    const file = this.byPath.get(path) ?? this.track(path);
    if (file.fault !== undefined) return this.out.reply(replyTo, file.fault);
    file.waiting.push(replyTo);
    if (file.syncing || file.waiting.length > 1) return;
    file.queue.files.push(file);
    this.startSyncs(file.queue);
  }

  onSyncEnded({ outcome, context }: { outcome: Outcome<null>; context: { id: number } }): void {
    const file = this.syncing.get(context.id)!;
    this.syncing.delete(file.id);
    file.queue.inFlight -= 1;
    file.syncing = false;
    observe(this.syncs, 0, 1000 * (this.environment.monotonicMs() - file.startedMs));
    this.replyAll(file.served, outcome);
    file.served = [];
    if (!outcome.ok) this.fail(file, outcome);
    else if (file.waiting.length > 0) file.queue.files.push(file);
    else this.untrack(file);
    this.startSyncs(file.queue);
  }

  onRead(_: Record<string, never>, replyTo: ReplyTo<DurabilityProtocol["read"]["reply"]>): void {
    let waiting = 0;
    for (const { files } of this.queues.values()) waiting += files.length;
    this.out.reply(replyTo, { syncs: new Uint8Array(this.syncs.slice().buffer), waiting });
  }

  onForget({ path }: { path: string }, replyTo: ReplyTo<Record<string, never>>): void {
    const file = this.byPath.get(path);
    if (file !== undefined) this.untrack(file);
    this.out.reply(replyTo, {});
  }

  private track(path: string): FileState {
    const file: FileState = {
      path,
      queue: this.queueOf(path),
      id: this.nextId++,
      served: [],
      waiting: [],
      syncing: false,
      startedMs: 0,
      fault: undefined,
    };
    this.byPath.set(path, file);
    return file;
  }

  private queueOf(path: string): SyncQueue {
    const root = rootOf(this.roots, path);
    let queue = this.queues.get(root);
    if (queue === undefined) this.queues.set(root, (queue = { files: [], inFlight: 0 }));
    return queue;
  }

  private startSyncs(queue: SyncQueue): void {
    while (queue.inFlight < syncsAllowed(queue.files.length)) {
      const file = queue.files.shift();
      if (file === undefined) return;
      queue.inFlight += 1;
      file.served = file.waiting;
      file.waiting = [];
      file.syncing = true;
      file.startedMs = this.environment.monotonicMs();
      this.syncing.set(file.id, file);
      this.startSync(file);
    }
  }

  private startSync(file: FileState): void {
    const routine = disk("datasync", { path: file.path });
    this.out.run(routine, { context: { id: file.id }, into: "syncEnded" });
  }

  private fail(file: FileState, fault: Fault): void {
    // A forgotten file was deleted on purpose, so its error doesn't matter.
    const known = this.byPath.get(file.path) === file;
    this.out.log(known ? "error" : "debug", "cannot sync a file to disk", {
      path: file.path,
      fault: fault.fault,
      detail: fault.detail,
    });
    file.fault = fault;
    this.replyAll(file.waiting, fault);
    file.waiting = [];
  }

  private replyAll(waiters: readonly SyncReply[], outcome: Outcome<null>): void {
    const reply = outcome.ok ? success(null) : outcome;
    for (const waiter of waiters) this.out.reply(waiter, reply);
  }

  /** Leaves the entry alone if the path was forgotten and has since been reused. */
  private untrack(file: FileState): void {
    if (this.byPath.get(file.path) === file) this.byPath.delete(file.path);
  }
}

export const durabilityActor: ActorKind<Self, DurabilitySettings> = {
  kind: durabilityKind,
  create: (settings, out, environment) => new Durability(settings, out, environment),
  placeOn: (key) => Number(key),
  mailbox: { messagesMax: 1_000_000, bytesMax: 1_000_000 },
};

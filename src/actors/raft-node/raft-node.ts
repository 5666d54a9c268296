// The Raft node actor. It executes the effects of the steps in core/ (append, sync, save the vote,
// send, set timers, notify the controller) and feeds the results back as events. All decisions are
// made in core/.

import { assert, unreachable } from "../../../protocol/src/base/assert.ts";
import type { Fault } from "../../../protocol/src/base/outcome.ts";
import type { ActorKind, Environment, Handlers, Outbox, ReplyTo } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt } from "../../runtime/routine.ts";
import { SerialQueue } from "../../runtime/serial-queue.ts";
import type { Log } from "../../storage/log.ts";
import { controllerRef } from "../controller/messages.ts";
import { Applier } from "./applier.ts";
import {
  IncomingSnapshot,
  installReceived,
  placeOf,
  placeOfStart,
  Snapshots,
  takeSnapshot,
} from "./snapshots.ts";
import { RaftMeter, readingOf } from "./raft-meter.ts";
import { describeQuorum, voterStates } from "./quorum-health.ts";
import { builtBatch, type OwnAppend } from "./batches.ts";
import { RaftPeers } from "./peers.ts";
import type { LogPlace } from "./core/log.ts";
import type { RaftBatch } from "./core/messages.ts";
import type { Durable } from "./core/state.ts";
import {
  HEARTBEATS_PER_TIMEOUT,
  type RaftEffect,
  type RaftEvent,
  type RaftState,
  votersOf,
} from "./core/state.ts";
import { RaftSteps, startRaft } from "./core/step.ts";
import { countVotes } from "./core/voters.ts";
import type { Args, RaftNodeSelf, RaftNodeSettings, ReplyFor } from "./messages.ts";
import { raftNodeKind, type RaftReading } from "./messages.ts";
import { LogWriter } from "./log-writer.ts";
import type { OpenedStore } from "./metadata-store.ts";
import {
  openStore,
  ORIGIN_FILE,
  readOrigin,
  writeOrigin,
  writeRecoveryPoint,
} from "./metadata-store.ts";
import { writeVote } from "./quorum-state.ts";
import { notLeading, Requests } from "./requests.ts";
import { Sender } from "./sender.ts";

/**
 * Election timeouts that a node waits for the other voters after a reboot, in case its volume was
 * restored.
 */
const REMOUNTED_TIMEOUTS = 5;
/** Grace period, because even a healthy disk makes committed entries wait for a sync. */
const STUCK_AFTER_MS = 100;

/** The parts that exist once the store is open. */
type Running = {
  readonly raft: RaftState;
  readonly steps: RaftSteps;
  readonly log: Log;
  readonly writer: LogWriter;
  readonly sender: Sender;
  readonly incoming: IncomingSnapshot;
  readonly applier: Applier;
  readonly snapshots: Snapshots;
  readonly meter: RaftMeter;
};

class RaftNode implements Handlers<RaftNodeSelf> {
  readonly #out: Outbox<RaftNodeSelf>;
  readonly #environment: Environment;
  readonly #settings: RaftNodeSettings;
  /**
   * Each queue runs one kind of file work serially: writing the log, saving the vote, and applying
   * entries.
   */
  readonly #logQueue: SerialQueue;
  readonly #voteQueue: SerialQueue;
  readonly #applyQueue: SerialQueue;
  readonly #requests: Requests;
  readonly #peers: RaftPeers;
  #running: Running | undefined;
  #isFollowed = false;
  #isWriting = false;
  #latestSave = 0;
  #hasSaveFailed = false;
  /**
   * Since when committed entries have been waiting for the disk, and the synced offset at that
   * time.
   */
  #diskWait: { readonly durableEnd: number; readonly sinceMs: number } | undefined;
  #isStuck = false;
  /** Set when the node is closing or its disk has failed. No new work is started. */
  #isClosing = false;
  /** Callbacks to run once a successor has taken over. */
  readonly #resigning: (() => void)[] = [];

  constructor(settings: RaftNodeSettings, out: Outbox<RaftNodeSelf>, environment: Environment) {
    this.#settings = settings;
    this.#out = out;
    this.#environment = environment;
    this.#logQueue = new SerialQueue(out);
    this.#voteQueue = new SerialQueue(out);
    this.#applyQueue = new SerialQueue(out);
    this.#requests = new Requests(out);
    this.#peers = new RaftPeers(settings, out);
    this.#logQueue.enter(() => this.#open());
  }

  *#open(): Routine<void> {
    const opened = yield* attempt(openStore(this.#settings, this.#environment.wallMs()));
    if (!opened.ok) return this.#stop("the metadata log cannot be opened", opened);
    const store = opened.value;
    logOpened(store, this.#out);
    const { log } = store;
    const snapshots = new Snapshots(this.#settings.directory, log, store.snapshots);
    const restoreCheckTimeouts = yield* this.#restoreCheckTimeouts();
    const durable = { ...durableFrom(this.#settings, store, snapshots), restoreCheckTimeouts };
    const { state: raft, effects } = startRaft(durable);
    const meter = new RaftMeter(raft, this.#environment);
    this.#running = {
      raft,
      steps: new RaftSteps(raft),
      log,
      writer: new LogWriter(log, {
        synced: (end, generation) => this.#step({ event: "synced", end, generation }),
        noRoom: (end, fault) => this.#onNoRoom(end, fault),
        failed: (fault) => this.#stop("the metadata log cannot be written", fault),
      }),
      sender: new Sender(raft, log, snapshots, {
        send: (to, message) => this.#peers.send(to, message),
        run: (routine) => this.#out.run(routine),
        failed: (detail) => this.#out.log("error", "cannot read the metadata log", { detail }),
      }),
      incoming: new IncomingSnapshot(),
      applier: new Applier(this.#out, log, store.snapshot, meter),
      meter,
      snapshots,
    };
    this.#execute(effects);
    // Streams may have opened before the log did.
    for (const peer of this.#peers.connected) this.#step({ event: "peerFound", peer });
    this.#apply();
  }

  *#restoreCheckTimeouts(): Routine<number | undefined> {
    const { directory, listen } = this.#settings;
    if (listen === null) return undefined;
    const origin = yield* readOrigin(directory);
    if (origin === "original") {
      yield* writeOrigin(directory);
      return undefined;
    }
    if (origin === "remounted") return REMOUNTED_TIMEOUTS;
    const remedy = `start the other voters; if one is permanently lost, stop this node and delete ${directory}/${ORIGIN_FILE}`;
    const event =
      "the metadata log is a copy: this node votes once it has compared it with the other voters' logs";
    this.#out.log("warn", event, { remedy });
    return Infinity;
  }

  #stop(what: string, { fault, detail }: Fault): void {
    this.#isClosing = true;
    this.#out.stopNode(`${what}: ${fault}, ${detail}`);
  }

  // ------------------------------------------------------------ messages

  onFollow(): void {
    this.#isFollowed = true;
    this.#apply();
  }

  onPropose({ term, records }: Args<"propose">, replyTo: ReplyFor<"propose">): void {
    const tooLarge = this.#requests.tooLarge(records);
    if (tooLarge !== undefined) return this.#out.reply(replyTo, tooLarge);
    if (this.#isBusy()) return this.#out.reply(replyTo, notLeading);
    const proposal = this.#requests.addProposal(records, replyTo);
    this.#step({ event: "proposed", proposal, term, recordCount: records.length });
  }

  onConfirm({ term }: Args<"confirm">, replyTo: ReplyFor<"confirm">): void {
    if (this.#isBusy()) return this.#out.reply(replyTo, notLeading);
    this.#step({ event: "read", read: this.#requests.addRead(replyTo), term });
  }

  onChangeVoters({ kind, voter }: Args<"changeVoters">, replyTo: ReplyFor<"changeVoters">): void {
    if (this.#isBusy()) return this.#out.reply(replyTo, { result: "notLeading" });
    const update = kind === "add" ? { add: voter } : { remove: voter };
    this.#step({ event: "changeVoters", change: this.#requests.addChange(replyTo), update });
  }

  #isBusy(): boolean {
    return this.#running === undefined || this.#isClosing || this.#requests.isFull;
  }

  onSnapshotTaken({ offset, records }: Args<"snapshotTaken">): void {
    const running = this.#running;
    if (running === undefined || this.#isClosing) return;
    assert(offset < running.raft.highWatermark, "a snapshot contains only committed entries");
    this.#logQueue.enter(() =>
      this.#tolerateFullDisk(this.#takeSnapshot(running, offset + 1, records)),
    );
  }

  *#takeSnapshot(running: Running, end: number, records: readonly Uint8Array[]): Routine<void> {
    const taken = yield* takeSnapshot(running, end, records, this.#environment.wallMs());
    if (taken !== undefined) this.#step({ event: "snapshotTaken", ...taken });
  }

  onDescribeQuorum(_: Args<"describeQuorum">, replyTo: ReplyFor<"describeQuorum">): void {
    const raft = this.#running?.raft;
    const nowMs = this.#environment.wallMs();
    this.#out.reply(replyTo, describeQuorum(this.#settings, raft, this.#peers, nowMs));
  }

  onRead(_: Args<"read">, replyTo: ReplyTo<RaftReading | null>): void {
    if (this.#running === undefined) return this.#out.reply(replyTo, null);
    const { times } = this.#peers;
    const { electionTimeoutMs } = this.#settings;
    const nowMs = this.#environment.wallMs();
    const states = voterStates(this.#running.raft, times, electionTimeoutMs, nowMs);
    this.#out.reply(replyTo, readingOf({ ...this.#running, states }));
  }

  onElectionDue(): void {
    if (!this.#isClosing) this.#step({ event: "electionTimeout" });
  }

  onHeartbeatDue(): void {
    if (!this.#isClosing) this.#step({ event: "heartbeatDue" });
  }

  // ------------------------------------------------------------ peers

  onPeersListening({ address }: Args<"peersListening">): void {
    this.#peers.listening(address);
  }

  onPeersFailed({ fault }: Args<"peersFailed">): void {
    this.#out.stopNode(`cannot listen for other nodes: ${fault.ok ? "" : fault.detail}`);
  }

  onPeerOpened(opened: Args<"peerOpened">): void {
    this.#peers.opened(opened);
    this.#step({ event: "peerFound", peer: opened.nodeId });
  }

  onPeerMessage(message: Args<"peerMessage">): void {
    if (this.#isClosing || this.#running === undefined) return;
    const { raft } = this.#running;
    const received = this.#peers.decode(message, raft, this.#environment.wallMs());
    if (received !== undefined) this.#step(received);
  }

  onPeerClosed(closed: Args<"peerClosed">): void {
    this.#peers.closed(closed);
    if (!this.#isClosing) this.#step({ event: "peerLost", peer: closed.nodeId });
  }

  onBulkOpened = ({ nodeId }: Args<"bulkOpened">) => this.#peers.bulkOpened(nodeId);
  onBulkMessage = (message: Args<"bulkMessage">) => this.onPeerMessage(message);
  onBulkClosed = ({ nodeId }: Args<"bulkClosed">) => this.#peers.bulkClosed(nodeId);
  onBulkFull = (): void => {};
  onBulkDrained = (): void => {};

  // ------------------------------------------------------------ shutdown

  onResign(_: Args<"resign">, replyTo: ReplyFor<"resign">): void {
    this.#resign(() => this.#out.reply(replyTo, {}));
  }

  /** Earlier proposals are written before the log closes. */
  onClose(_: Args<"close">, replyTo: ReplyFor<"close">): void {
    this.#resign(() => this.#finish(replyTo));
  }

  #resign(then: () => void): void {
    const raft = this.#running?.raft;
    if (raft?.role.name !== "leader" || countVotes(votersOf(raft)) === 1) return then();
    this.#resigning.push(then);
    this.#out.startTimer("resign", this.#settings.electionTimeoutMs, "resignDue", {});
    this.#step({ event: "transfer", to: null });
  }

  onResignDue(): void {
    for (const then of this.#resigning.splice(0)) then();
  }

  #finish(replyTo: ReplyFor<"close">): void {
    this.#isClosing = true;
    ["election", "heartbeat", "resign"].forEach((timer) => this.#out.stopTimer(timer));
    this.#logQueue.enter(() => this.#close(replyTo));
  }

  *#close(replyTo: ReplyFor<"close">): Routine<void> {
    if (this.#running !== undefined) {
      const { log } = this.#running;
      yield* this.#tolerateFullDisk(log.close());
      yield* this.#tolerateFullDisk(writeRecoveryPoint(log));
    }
    this.#out.reply(replyTo, {});
  }

  // ------------------------------------------------------------ steps and their effects

  #step(event: RaftEvent): void {
    const running = this.#running;
    if (running === undefined) return;
    this.#execute(running.steps.take(event));
    this.#peers.afterStep(running.raft, this.#environment.wallMs());
    running.meter.afterStep();
    this.#watchDisk(running.raft);
    if (running.writer.hasWork && !this.#isWriting) {
      this.#isWriting = true;
      this.#logQueue.enter(() => this.#write(running));
    }
    this.#apply();
  }

  /**
   * Reports a stuck disk. A follower applies only what is on its disk, so its node serves stale
   * metadata meanwhile.
   */
  #watchDisk({ role, durableEnd }: RaftState): void {
    const nowMs = this.#environment.monotonicMs();
    if (role.name !== "follower" || role.commitEnd <= durableEnd) this.#diskWait = undefined;
    else if (this.#diskWait?.durableEnd !== durableEnd)
      this.#diskWait = { durableEnd, sinceMs: nowMs };
    const isStuck = nowMs - (this.#diskWait?.sinceMs ?? nowMs) >= STUCK_AFTER_MS;
    if (isStuck === this.#isStuck) return;
    this.#isStuck = isStuck;
    this.#out.tell(controllerRef(), "metadataStuck", { isStuck });
  }

  /** Also writes batches that are queued while it runs. */
  *#write({ writer }: Running): Routine<void> {
    yield* writer.run(() => this.#environment.wallMs());
    this.#isWriting = false;
  }

  #execute(effects: readonly RaftEffect[]): void {
    for (const effect of effects) this.#executeOne(effect, this.#running!);
  }

  #executeOne(effect: RaftEffect, running: Running): void {
    const { applier, sender } = running;
    switch (effect.effect) {
      case "saveVote":
        this.#latestSave = effect.save;
        return this.#voteQueue.enter(() => this.#saveVote(effect));
      case "appendLeaderChange":
      case "appendVoters":
      case "appendProposal":
        return this.#append(running, this.#built(effect, running.raft));
      case "appendBatches":
        return effect.batches.forEach((batch, at) =>
          this.#append(running, batch, effect.truncates && at === 0),
        );
      case "send":
        return this.#peers.send(effect.to, effect.message);
      case "sendEntries":
        return sender.sendEntries(effect);
      case "sendSnapshot":
        return sender.sendSnapshot(effect);
      case "keepChunk":
        return running.incoming.keep(effect.position, effect.bytes);
      case "installSnapshot":
        return this.#logQueue.enter(() => this.#install(running, effect.snapshot));
      case "commit":
        return applier.commit(effect.end);
      case "answer":
        return applier.afterCommitted(() => this.#requests.answerProposal(effect));
      case "answerRead":
        return applier.afterCommitted(() => this.#requests.answerRead(effect.read, effect.end));
      case "answerChange":
        return this.#requests.answerChange(effect.change, effect.result);
      case "restoreCheckEnded":
        return this.#voteQueue.enter(() => writeOrigin(this.#settings.directory));
      case "lead":
      case "stepDown":
        return this.#reportLeadership(effect, applier);
      default:
        return setTimer(effect, this.#settings.electionTimeoutMs, this.#out, this.#environment);
    }
  }

  #built(effect: OwnAppend, raft: RaftState): RaftBatch {
    const records =
      effect.effect === "appendProposal" ? this.#requests.recordsOf(effect.proposal) : [];
    return builtBatch(effect, raft, records, this.#environment.wallMs());
  }

  #append(running: Running, batch: RaftBatch, truncates = false): void {
    const { raft, writer, sender, applier, log } = running;
    const { baseOffset, bytes } = batch;
    if (truncates) {
      applier.truncate(baseOffset);
      sender.recent.truncate(baseOffset);
    }
    writer.append(bytes, raft.generation, truncates ? baseOffset : null);
    sender.recent.append(batch, log.logEndOffset);
    applier.appended(batch);
  }

  #reportLeadership(
    { effect, term }: Extract<RaftEffect, { effect: "lead" | "stepDown" }>,
    applier: Applier,
  ): void {
    const fact = effect === "lead" ? "becameLeader" : "lostLeadership";
    this.#out.log("info", `${effect === "lead" ? "won" : "lost"} metadata leadership`, { term });
    applier.afterCommitted(() => this.#out.tell(controllerRef(), fact, { term }));
    if (effect === "stepDown") this.onResignDue();
  }

  /**
   * Saves the vote, unless a later save is already queued. On a full disk, the save is retried with
   * each reply to a peer. A single node continues without it, because no other node knows the term.
   */
  *#saveVote({ save, term, votedFor }: Extract<RaftEffect, { effect: "saveVote" }>): Routine<void> {
    if (save < this.#latestSave) return;
    const { directory, voters, listen } = this.#settings;
    const saved = yield* attempt(writeVote(directory, { term, votedFor }, voters));
    if (saved.ok) {
      if (this.#hasSaveFailed)
        this.#out.log("info", "vote saved: the disk has room again", { term });
      this.#hasSaveFailed = false;
      return this.#step({ event: "voteSaved", save });
    }
    if (saved.fault !== "ENOSPC") return this.#stop("the vote cannot be saved", saved);
    const fields = { directory, term, detail: saved.detail };
    if (!this.#hasSaveFailed) this.#out.log("error", "disk full: vote not saved", fields);
    this.#hasSaveFailed = true;
    this.#step({ event: listen === null ? "voteSaved" : "voteNotSaved", save });
  }

  #onNoRoom(end: number, { detail }: Fault): void {
    const { applier, sender } = this.#running!;
    this.#out.log("error", "disk full: metadata log not written", { end, detail });
    applier.truncate(end);
    sender.recent.truncate(end);
    this.#step({ event: "appendFailed", end });
  }

  *#install({ incoming, snapshots, applier, sender }: Running, place: LogPlace): Routine<void> {
    const whole = incoming.whole({ endOffset: place.offset, epoch: place.epoch });
    const installing = installReceived(
      whole,
      snapshots,
      this.#applyQueue,
      this.#environment.wallMs(),
    );
    const done = yield* attempt(installing);
    if (done.ok) {
      const { id, records, voters } = done.value;
      sender.recent.truncate(0);
      applier.resetTo({ id, records });
      this.#out.log("info", "installed the leader's snapshot", { ...id });
      const set = voters === null ? null : { offset: id.endOffset - 1, voters };
      return this.#step({ event: "snapshotInstalled", snapshot: place, voters: set });
    }
    this.#out.log("error", "cannot install the leader's snapshot", { ...done });
    // Continue if the snapshot was invalid or the disk is full. After any other error, the log's
    // state is unknown.
    if (whole.ok && done.fault !== "ENOSPC")
      return this.#stop("the leader's snapshot cannot be installed", done);
    this.#step({ event: "snapshotNotInstalled", snapshot: place });
  }

  #apply(): void {
    const applier = this.#running?.applier;
    if (applier?.hasWork !== true || !this.#isFollowed || this.#applyQueue.isBusy) return;
    this.#applyQueue.enter(() => this.#tolerateFullDisk(applier.run()));
  }

  /**
   * Tolerates a full disk. Any other error stops the node, because the disk's contents are then
   * unknown.
   */
  *#tolerateFullDisk(work: Routine<void>): Routine<void> {
    const done = yield* attempt(work);
    if (done.ok) return;
    if (done.fault !== "ENOSPC") return this.#stop("the metadata log has failed", done);
    this.#out.log("warn", "disk full: metadata snapshot not written", { detail: done.detail });
  }
}

export const raftNodeActor: ActorKind<RaftNodeSelf, RaftNodeSettings> = {
  kind: raftNodeKind,
  create: (settings, out, environment) => new RaftNode(settings, out, environment),
  placeOn: (_key, _workerCount, metadataWorkerIndex) => metadataWorkerIndex,
  mailbox: { messagesMax: 100_000, bytesMax: 1024 * 1024 * 1024 },
};

// ------------------------------------------------------------------ startup

function durableFrom(
  settings: RaftNodeSettings,
  { log, vote, snapshot, voterSets }: OpenedStore,
  snapshots: Snapshots,
): Durable {
  const { nodeId, directoryId, joins, isController, endpoints, voters } = settings;
  const carried = snapshot?.voters ?? null;
  const first =
    snapshot === null || carried === null
      ? { offset: -1, voters }
      : { offset: snapshot.id.endOffset - 1, voters: carried };
  return {
    nodeId,
    directoryId,
    joins,
    isController,
    endpoints,
    ...vote,
    logStart: placeOfStart(log, snapshots),
    logEnd: log.logEndOffset,
    epochs: log.epochs.entries,
    snapshot: snapshot === null ? null : placeOf(snapshot.id),
    voterSets: [first, ...voterSets],
  };
}

function logOpened(
  { log, report, snapshot, vote, notes }: OpenedStore,
  out: Pick<Outbox<RaftNodeSelf>, "log">,
): void {
  for (const note of notes)
    out.log("error", "found a problem while opening the metadata log", { note });
  out.log("info", "opened the metadata log", {
    term: vote.term,
    snapshotEnd: snapshot?.id.endOffset ?? 0,
    logEnd: log.logEndOffset,
    tornBytes: report.tornBytes,
  });
}

// ------------------------------------------------------------------ timers

/** Long enough for one node to request votes before the next one does. */
const SHORT_MS = 50;

function setTimer(
  effect: Extract<RaftEffect, { effect: `${string}Timer` }>,
  timeoutMs: number,
  out: Pick<Outbox<RaftNodeSelf>, "startTimer" | "stopTimer">,
  { uint32 }: Pick<Environment, "uint32">,
): void {
  switch (effect.effect) {
    case "startElectionTimer":
      return out.startTimer("election", delayMs(effect.wait, timeoutMs, uint32), "electionDue", {});
    case "stopElectionTimer":
      return out.stopTimer("election");
    case "startHeartbeatTimer":
      return out.startTimer("heartbeat", timeoutMs / HEARTBEATS_PER_TIMEOUT, "heartbeatDue", {});
    case "stopHeartbeatTimer":
      return out.stopTimer("heartbeat");
    default:
      return unreachable(effect);
  }
}

/**
 * A full wait is between one and two timeouts, so that voters rarely stand at the same time (Raft
 * 5.2).
 */
function delayMs(wait: "none" | "short" | "full", timeoutMs: number, random: () => number): number {
  if (wait === "none") return 0;
  if (wait === "short") return random() % SHORT_MS;
  return timeoutMs + (random() % (timeoutMs + 1));
}

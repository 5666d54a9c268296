// The controller is the state machine on the metadata log. It turns requests into records, has the
// Raft node commit them, and replies once every worker of the node has applied them.
//
//   request -> plan (against the image with all proposals) -> propose -> committed
//           -> delta to every worker's broker -> workerApplied from all -> reply

import { randomUuid } from "../../../protocol/src/base/uuid.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type {
  ActorKind,
  ArgsOf,
  Handlers,
  Outbox,
  ReplyOf,
  ReplyTo,
  Environment,
} from "../../runtime/actor.ts";
import { Pace } from "../../runtime/pace.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask } from "../../runtime/routine.ts";
import { latestGofkaVersionOf } from "../../metadata/features.ts";
import type { MetadataDelta, MetadataImage } from "../../metadata/image.ts";
import { frontDoorRef } from "../front-door/messages.ts";
import { historyRef } from "../history/messages.ts";
import type { ImportScan } from "../log-directory/messages.ts";
import { logDirectoryRef } from "../log-directory/messages.ts";
import { raftNodeRef } from "../raft-node/messages.ts";
import { Requests } from "./requests.ts";
import { BlockedDirectories, FailedDirectories, OwnDirectories } from "./directory-health.ts";
import { bootstrap, isNewCluster } from "./bootstrap.ts";
import { CommittedImage } from "./committed-image.ts";
import { ConfigWarnings } from "./config-warnings.ts";
import { DirectoryChooser } from "./placement.ts";
import type { PlanContext } from "./plan.ts";
import { EffectiveConfig } from "./plan.ts";
import type { ControllerProtocol, ControllerSelf, ControllerSettings } from "./messages.ts";
import { controllerKind } from "./messages.ts";
import { BackgroundTasks, ExpiredTokens } from "./background-tasks.ts";
import { Forwarding } from "./forwarding.ts";
import { LevelRaiser } from "./feature-levels.ts";
import type { OperationName } from "./operation-protocol.ts";
import { operationHandlers } from "./operation-protocol.ts";
import { BrokerLifecycle } from "./broker-lifecycle.ts";
import { Proposer } from "./proposer.ts";
import type { Ready } from "./publisher.ts";
import { Publisher } from "./publisher.ts";
import { readingOf } from "./reading.ts";

type Args<K extends keyof ControllerProtocol> = ArgsOf<ControllerProtocol, K>;
type ReplyFor<K extends keyof ControllerProtocol> = ReplyTo<ReplyOf<ControllerProtocol, K>>;

const DIRECTORIES_EVERY_MS = 250;

/** An existing cluster imports nothing. */
const nothingToImport: ImportScan = { topics: [], cluster: null };

/** Operations have no handlers of their own: they all go through `execute`. */
type OwnHandlers = Handlers<Omit<ControllerSelf, OperationName>>;

export class Controller implements OwnHandlers {
  readonly #out: Outbox<ControllerSelf>;
  readonly #environment: Environment;
  readonly #settings: ControllerSettings;
  readonly #config: EffectiveConfig;
  readonly #committed: CommittedImage;
  readonly #publisher: Publisher;
  readonly #proposer: Proposer;
  readonly #forwarding: Forwarding;
  readonly #requests: Requests;
  readonly #lifecycle: BrokerLifecycle;
  readonly #warnings: ConfigWarnings;
  readonly #levels: LevelRaiser;
  readonly #tasks: BackgroundTasks;
  readonly #tokens: ExpiredTokens;
  readonly #failures: FailedDirectories;
  readonly #blocked = new BlockedDirectories();
  readonly #ownDirectories: OwnDirectories;
  /** Distinguishes this run of the node from earlier ones. */
  readonly #incarnationId: string;
  #operations = 0;
  #isResigning = false;
  /** The term that this node will lead once the data directories have been scanned. */
  #awaitsScan: number | undefined;

  constructor(settings: ControllerSettings, out: Outbox<ControllerSelf>, environment: Environment) {
    this.#out = out;
    this.#environment = environment;
    this.#settings = settings;
    this.#config = new EffectiveConfig(settings.nodeId, settings.config);
    this.#committed = new CommittedImage(settings.config, out);
    this.#warnings = new ConfigWarnings(settings.nodeId, settings.config, out);
    const mayServe = (): boolean => this.#isAlone || this.#lifecycle.isUnfenced;
    this.#publisher = new Publisher(out, this.#committed.image, mayServe);
    this.#proposer = new Proposer(out, () => environment.wallMs());
    this.#levels = new LevelRaiser(out, this.#proposer, latestGofkaVersionOf(settings.config));
    this.#forwarding = new Forwarding(out, environment);
    const { requestTimeoutMs, quotas } = settings.config;
    this.#requests = new Requests(out, {
      timeoutMs: requestTimeoutMs,
      mutationBurstMs: quotas.mutationBurstMs,
      proposer: this.#proposer,
      forwarding: this.#forwarding,
      monotonicMs: () => environment.monotonicMs(),
      contextOf: (image) => this.#contextOf(image),
      brokers: {
        isTaken: (image, broker) => this.#lifecycle.isTaken(image, broker),
        isTooOld: (image, broker) => this.#lifecycle.isTooOld(image, broker),
        startSession: (brokerId) => this.#lifecycle.startSession(brokerId),
      },
      committed: () => this.#committed.image.lastOffset,
      applied: () => this.#publisher.appliedByAll(),
      topicsChangedAt: () =>
        Math.max(this.#committed.topicsChangedAt, this.#proposer.topicsChangedAt),
    });
    this.#incarnationId = this.#newId();
    const online = settings.directories.filter(({ failure }) => failure === null);
    this.#ownDirectories = new OwnDirectories(
      online.map(({ directoryId }) => directoryId),
      online.find(({ path }) => path === settings.config.metadataLogDirectory)?.directoryId,
    );
    this.#lifecycle = new BrokerLifecycle(out, {
      settings,
      incarnationId: this.#incarnationId,
      forwarding: this.#forwarding,
      proposer: this.#proposer,
      committed: this.#committed,
      monotonicMs: () => environment.monotonicMs(),
      isApplied: (offset) => this.#publisher.isApplied(offset),
      contextOf: (image) => this.#contextOf(image),
      blocked: this.#blocked,
      ownBlocked: () => this.#ownDirectories.blocked,
    });
    this.#tasks = new BackgroundTasks(out, this.#proposer, () => {
      const { image } = this.#proposer;
      return image === undefined ? undefined : this.#contextOf(image);
    });
    this.#tokens = new ExpiredTokens(out, this.#proposer, (at) => this.#contextOf(at));
    this.#failures = new FailedDirectories(out, () => this.#lifecycle.registration);
    if (!this.#isAlone) this.#lifecycle.join();
    out.tell(raftNodeRef(), "follow", {});
  }

  // ------------------------------------------------------------ requests

  onReady(_: Args<"ready">, replyTo: ReplyTo<Ready>): void {
    this.#publisher.ready(replyTo);
  }

  onRead(_: Args<"read">, replyTo: ReplyFor<"read">): void {
    const { image, elections, snapshots } = this.#committed;
    const isActive = this.#proposer.image !== undefined;
    const { heartbeatsMissed, silentMs } = this.#lifecycle;
    const sessions = {
      heartbeatsMissed,
      silentMs: isActive ? silentMs : new Map<number, number>(),
    };
    const own = { isActive, snapshots, operations: this.#operations, ...sessions };
    const result = { ...own, blockedDirectories: this.#blockedPaths };
    const context = this.#contextOf(image);
    const reading = readingOf(context, elections, result, new Pace(this.#environment));
    this.#out.run(this.#replyWith(reading, replyTo));
  }

  onBlockedDirectories(
    _: Args<"blockedDirectories">,
    replyTo: ReplyFor<"blockedDirectories">,
  ): void {
    this.#out.reply(replyTo, this.#blockedPaths);
  }

  get #blockedPaths(): readonly string[] {
    return this.#settings.directories
      .filter(({ directoryId }) => this.#ownDirectories.blocked.includes(directoryId))
      .map(({ path }) => path);
  }

  *#replyWith<R>(routine: Routine<R>, replyTo: ReplyTo<R>): Routine<void> {
    this.#out.reply(replyTo, yield* routine);
  }

  /** Runs one of the operations listed in operations/index.ts. */
  execute(name: OperationName, args: unknown, to: ReplyTo<unknown>): void {
    this.#operations += 1;
    this.#requests.execute(name, args, to);
  }

  #contextOf(image: MetadataImage): PlanContext {
    const config = this.#config.under(image);
    const isDirectoryBlocked = (brokerId: number, directoryId: string): boolean =>
      this.#blocked.has(brokerId, directoryId);
    return {
      nodeId: this.#settings.nodeId,
      image,
      config,
      directories: new DirectoryChooser(isDirectoryBlocked),
      isDirectoryBlocked,
      newId: () => this.#newId(),
      wallMs: () => this.#environment.wallMs(),
      random: () => this.#environment.uint32(),
    };
  }

  #newId(): string {
    return randomUuid((length) => this.#environment.bytes(length));
  }

  // ------------------------------------------------------------ from the Raft node

  onBecameLeader({ term }: Args<"becameLeader">): void {
    if (!isNewCluster(this.#committed.image)) return this.#lead(term, nothingToImport);
    // Don't propose anything before we know what there is to import.
    this.#awaitsScan = term;
    const { nodeId, config } = this.#settings;
    const isAlone = config.quorum.voters.length === 1;
    const options = { timeoutMs: Infinity, context: { term }, into: "importScanned" } as const;
    this.#out.ask(logDirectoryRef(), "scanForImport", { nodeId, isAlone }, options);
  }

  onImportScanned({ outcome, context }: ArgsOf<ControllerSelf, "importScanned">): void {
    if (this.#awaitsScan !== context.term) return;
    this.#awaitsScan = undefined;
    const taken: Outcome<ImportScan> = outcome.ok ? outcome.value : outcome;
    if (taken.ok) return this.#lead(context.term, taken.value);
    this.#out.stopNode(`cannot read the topics in the data directories: ${taken.detail}`);
  }

  #lead(term: number, scan: ImportScan): void {
    this.#proposer.lead(term, this.#committed.image);
    const { image } = this.#proposer;
    if (image === undefined) return;
    this.#lifecycle.begin(image);
    const leads = { what: "controller", node: this.#settings.nodeId, atMs: 0 } as const;
    this.#out.tell(historyRef(), "noted", { events: [leads] });
    const context = this.#contextOf(image);
    bootstrap(this.#settings, scan, this.#incarnationId, context, this.#proposer, this.#out);
    this.#publisher.openAt(image.lastOffset);
    this.#tokens.removeExpired();
    if (!this.#isAlone) this.#tasks.begin();
  }

  onLostLeadership({ term }: Args<"lostLeadership">): void {
    this.#stopLeading(term);
  }

  onProposed({ outcome, context }: ArgsOf<ControllerSelf, "proposed">): void {
    this.#proposer.noteAnswer();
    const answered: Outcome<{ lastOffset: number }> = outcome.ok ? outcome.value : outcome;
    this.#requests.proposed(answered.ok ? answered.value.lastOffset : null);
    if (!answered.ok) this.#stopLeading(context.term);
  }

  onCommitted({ snapshot, entries, lastOffset }: Args<"committed">): void {
    let delta: MetadataDelta | undefined;
    if (snapshot) this.#committed.replace(entries, lastOffset);
    else delta = this.#committed.advance(entries, lastOffset);
    // Stop before publishing, or the workers would mistake the other process's registration for
    // their own.
    if (this.#lifecycle.isReplaced) return this.#lifecycle.stopAsReplaced();
    if (delta === undefined) this.#publisher.replaced(this.#committed.image);
    else this.#publisher.moved(delta);
    this.#proposer.follow(lastOffset);
    this.#lifecycle.metadataChanged();
    this.#levels.metadataChanged();
    if (delta !== undefined && !this.#isAlone) this.#tasks.metadataChanged(delta);
    // A follower publishes its image once that contains its own registration.
    const follows = !this.#isAlone && this.#proposer.image === undefined;
    if (follows && this.#lifecycle.isRegistered) this.#publisher.openAt(lastOffset);
    if (this.#publisher.isOpen) this.#warnings.check(this.#committed.image, delta?.records);
    this.#requests.answerDue();
  }

  #stopLeading(term: number): void {
    if (this.#awaitsScan === term) this.#awaitsScan = undefined;
    if (!this.#proposer.stop(term)) return;
    const { lastOffset } = this.#committed.image;
    this.#requests.lostLeadership(lastOffset);
  }

  onSnapshotDue(): void {
    this.#committed.onTimer();
  }

  // ------------------------------------------------------------ from the workers

  onWorkerJoined({ workerIndex }: Args<"workerJoined">): void {
    this.#publisher.joined(workerIndex);
    if (workerIndex === 0) this.#lifecycle.publishBrokerEpoch();
  }

  onWorkerApplied({ workerIndex, offset }: Args<"workerApplied">): void {
    this.#publisher.applied(workerIndex, offset);
    this.#lifecycle.metadataChanged();
    this.#requests.answerDue();
  }

  /**
   * Reports the failure, so that leadership moves and no new partition is placed in the directory.
   */
  onDirectoryFailed({ directoryId }: Args<"directoryFailed">): void {
    this.#failures.failed(directoryId);
  }

  onDirectoriesSeen({ workerIndex, ...report }: Args<"directoriesSeen">): void {
    this.#ownDirectories.noteReport(workerIndex, report, this.#environment.monotonicMs());
    this.onDirectoriesDue();
  }

  onMetadataStuck({ isStuck }: Args<"metadataStuck">): void {
    this.#ownDirectories.metadataStuck(isStuck, this.#environment.monotonicMs());
    this.onDirectoriesDue();
  }

  onDirectoriesDue(): void {
    // Without this timer, we wouldn't notice if all workers stopped reporting.
    this.#out.startTimer("directories", DIRECTORIES_EVERY_MS, "directoriesDue", {});
    const own = this.#ownDirectories;
    const wasBehind = own.isBehind;
    if (own.refresh(this.#environment.monotonicMs())) this.#lifecycle.directoriesChanged();
    const { isBehind } = own;
    if (isBehind && this.#proposer.image !== undefined && !this.#isResigning) {
      this.#isResigning = true;
      this.#out.run(this.#resign());
    }
    if (isBehind === wasBehind) return;
    if (isBehind) {
      const event =
        "this node cannot store the latest metadata; check its disks. Until then, clients are sent to other nodes";
      this.#out.log("warn", event, {});
    }
    for (let index = 0; index < this.#out.workerCount; index++) {
      this.#out.tell(frontDoorRef(index), "metadataBehind", { isBehind });
    }
  }

  /**
   * Gives up leadership. Topic changes are acknowledged only after this node's workers apply them,
   * so the whole cluster would wait for its disk.
   */
  *#resign(): Routine<void> {
    yield* ask(raftNodeRef(), "resign", {}, Infinity);
    this.#isResigning = false;
  }

  onFailureReported({ outcome, context }: ArgsOf<ControllerSelf, "failureReported">): void {
    const errorCode = outcome.ok ? outcome.value.errorCode : ErrorCode.NOT_CONTROLLER;
    this.#failures.reportAnswered(context.directoryId, errorCode);
  }

  onFailuresDue(): void {
    this.#failures.report();
  }

  onBalanceDue(): void {
    this.#tasks.balance();
  }

  onTokensDue(): void {
    this.#tokens.removeExpired();
  }

  onElectionsDue(): void {
    this.#tasks.electLeaders();
  }

  onQuorumDescribed(result: ArgsOf<ControllerSelf, "quorumDescribed">): void {
    this.#levels.quorumDescribed(result);
  }

  onConfirmed(confirmed: ArgsOf<ControllerSelf, "confirmed">): void {
    this.#requests.confirmed(confirmed);
  }

  onExpireDue(): void {
    this.#requests.expire();
  }

  // ------------------------------------------------------------ other nodes

  get #isAlone(): boolean {
    return this.#settings.config.quorum.listen === null;
  }

  onLeaderIs({ leaderId }: Args<"leaderIs">): void {
    this.#lifecycle.leaderIs(leaderId);
  }

  onRegistered({ outcome }: ArgsOf<ControllerSelf, "registered">): void {
    this.#lifecycle.registered(outcome.ok ? outcome.value.errorCode : ErrorCode.NOT_CONTROLLER);
  }

  onRegisterDue(): void {
    this.#lifecycle.register();
  }

  onBrokersDue(): void {
    this.#lifecycle.beat();
  }

  onPeerMessage({ nodeId, message }: ArgsOf<ControllerSelf, "peerMessage">): void {
    this.#lifecycle.receive(nodeId, message);
  }

  onForwardedDone(asked: ArgsOf<ControllerSelf, "forwardedDone">): void {
    this.#lifecycle.answer(asked);
  }

  onPeerOpened({ nodeId }: ArgsOf<ControllerSelf, "peerOpened">): void {
    this.#lifecycle.connected(nodeId);
  }

  onPeerClosed({ nodeId }: ArgsOf<ControllerSelf, "peerClosed">): void {
    this.#lifecycle.disconnected(nodeId);
  }

  onStreamMissed({ nodeId }: ArgsOf<ControllerSelf, "streamMissed">): void {
    this.#lifecycle.streamMissed(nodeId);
  }

  // ------------------------------------------------------------ shutdown

  onLeave({ withinMs }: Args<"leave">, replyTo: ReplyFor<"leave">): void {
    this.#lifecycle.leave(withinMs, replyTo);
  }

  onResigned(): void {
    this.#lifecycle.askToLeave();
  }

  onLeaveAgainDue(): void {
    this.#lifecycle.askToLeave();
  }

  onLeaveAnswered({ outcome }: ArgsOf<ControllerSelf, "leaveAnswered">): void {
    this.#lifecycle.leaveAnswered(outcome.ok ? outcome.value.errorCode : ErrorCode.NOT_CONTROLLER);
  }

  onLeaveDue(): void {
    this.#lifecycle.left();
  }
}

export const controllerActor: ActorKind<ControllerSelf, ControllerSettings> = {
  kind: controllerKind,
  create: (settings, out, environment) => {
    const controller = new Controller(settings, out, environment);
    const handlers = operationHandlers((name, args, to) => controller.execute(name, args, to));
    return Object.assign(controller, handlers);
  },
  placeOn: (_key, _workerCount, metadataWorkerIndex) => metadataWorkerIndex,
  mailbox: { messagesMax: 100_000, bytesMax: 1024 * 1024 * 1024 },
};

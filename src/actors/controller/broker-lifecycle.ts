// The lifecycle of brokers in a cluster, from both sides. Every node registers its broker, sends
// heartbeats, and asks to be fenced when it shuts down (Kafka's `BrokerLifecycleManager`). The
// active controller also serves forwarded requests, unfences brokers that are ready, and fences
// those that go silent.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { GOFKA_VERSION, latestGofkaVersionOf, levelOf, rangeOf } from "../../metadata/features.ts";
import type { BrokerRegistration, MetadataImage } from "../../metadata/image.ts";
import type { ArgsOf, Outbox, ReplyTo } from "../../runtime/actor.ts";
import { logDirectoryRef } from "../log-directory/messages.ts";
import { raftNodeRef } from "../raft-node/messages.ts";
import type { BlockedDirectories } from "./directory-health.ts";
import { movesFromBlocked } from "./directory-health.ts";
import { brokerOf, startOf } from "./bootstrap.ts";
import type { Heartbeat } from "./broker-sessions.ts";
import { BrokerSessions, LostStreams } from "./broker-sessions.ts";
import { fencing, unfencing } from "./brokers.ts";
import type { CommittedImage } from "./committed-image.ts";
import type { ControllerSelf, ControllerSettings } from "./messages.ts";
import { controllerRef } from "./messages.ts";
import type { Forwarding } from "./forwarding.ts";
import { CHANNEL } from "./forwarding.ts";
import type { PlanContext } from "./plan.ts";
import type { Proposer } from "./proposer.ts";

const RETRY_MS = 100;

type LifecycleOutbox = Pick<
  Outbox<ControllerSelf>,
  "ask" | "log" | "peer" | "reply" | "startTimer" | "stopNode" | "stopTimer" | "tell"
>;

type LifecycleContext = {
  readonly settings: ControllerSettings;
  /** Distinguishes this run of the node from earlier ones. */
  readonly incarnationId: string;
  readonly forwarding: Forwarding;
  readonly proposer: Proposer;
  readonly committed: CommittedImage;
  readonly monotonicMs: () => number;
  /** Whether every worker has applied that offset. */
  readonly isApplied: (offset: number) => boolean;
  readonly contextOf: (image: MetadataImage) => PlanContext;
  /** Blocked directories of all nodes. */
  readonly blocked: BlockedDirectories;
  /** Blocked directories of this node. */
  readonly ownBlocked: () => readonly string[];
};

export class BrokerLifecycle {
  readonly #out: LifecycleOutbox;
  readonly #context: LifecycleContext;
  readonly #sessions: BrokerSessions;
  #isRegistering = false;
  /**
   * The offset at which this incarnation appeared in the metadata. Once set, the broker never
   * registers again.
   */
  #registeredAt: number | undefined;
  readonly #connected = new Set<number>();
  readonly #lost: LostStreams;
  /** The pending reply to `leave`. */
  #leaving: ReplyTo<Record<string, never>> | undefined;
  #hasLeft = false;
  /** The last rejected incarnation of each broker, so that each is logged only once. */
  readonly #tooOld = new Map<number, string>();
  /** Number of brokers fenced because their sessions expired. */
  heartbeatsMissed = 0;

  constructor(out: LifecycleOutbox, context: LifecycleContext) {
    this.#out = out;
    this.#context = context;
    this.#sessions = new BrokerSessions(context.settings.config.brokerSessionTimeoutMs);
    this.#lost = new LostStreams(out, context.monotonicMs);
  }

  join(): void {
    this.#out.peer({ do: "subscribe", lane: "control", channel: CHANNEL });
    this.#out.startTimer("brokers", 0, "brokersDue", {});
  }

  // ------------------------------------------------------------ this node's broker

  /** This incarnation's committed registration. */
  get registration(): BrokerRegistration | undefined {
    const { committed, settings, incarnationId } = this.#context;
    const broker = committed.image.brokers().get(settings.nodeId);
    return broker?.incarnationId === incarnationId ? broker : undefined;
  }

  get isRegistered(): boolean {
    return this.registration !== undefined;
  }

  /** Whether the cluster sends clients to this broker. */
  get isUnfenced(): boolean {
    return this.registration?.fenced === false;
  }

  /** Time since each broker's last heartbeat. Meaningful only on the active controller. */
  get silentMs(): ReadonlyMap<number, number> {
    return this.#sessions.silentMs(this.#context.monotonicMs());
  }

  /**
   * Whether another process has registered with this node id, for example while this one was
   * frozen.
   */
  get isReplaced(): boolean {
    const { committed, settings } = this.#context;
    const isThere = committed.image.brokers().has(settings.nodeId);
    return this.#registeredAt !== undefined && isThere && !this.isRegistered;
  }

  stopAsReplaced(): void {
    this.#out.stopNode(
      `another process with node.id ${this.#context.settings.nodeId} has registered and ` +
        "replaced this broker; give each node its own id and data directory",
    );
  }

  leaderIs(leaderId: number | null): void {
    const { forwarding, settings } = this.#context;
    forwarding.setLeader(leaderId === settings.nodeId ? null : leaderId);
    if (leaderId !== null) forwarding.failPendingExcept(leaderId);
    this.register();
  }

  /**
   * Asks the active controller to register this broker. A leader registers itself in `bootstrap`.
   */
  register(): void {
    const { forwarding, settings, incarnationId } = this.#context;
    if (this.#isRegistering || this.#registeredAt !== undefined) return;
    if (!forwarding.hasLeader) return;
    this.#isRegistering = true;
    const broker = brokerOf(settings, incarnationId);
    const args = { broker, ...startOf(settings) };
    const options = { timeoutMs: Infinity, context: {}, into: "registered" } as const;
    this.#out.ask(controllerRef(), "registerBroker", args, options);
  }

  registered(errorCode: ErrorCode): void {
    this.#isRegistering = false;
    if (errorCode === ErrorCode.NONE) return;
    if (errorCode === ErrorCode.DUPLICATE_BROKER_REGISTRATION) {
      this.#out.log(
        "warn",
        "cannot register this broker: another running broker has the same node.id",
        {},
      );
    }
    if (errorCode === ErrorCode.UNSUPPORTED_VERSION) this.#stopAsTooOld();
    this.#out.startTimer("register", RETRY_MS, "registerDue", {});
  }

  #stopAsTooOld(): void {
    this.#out.stopNode(
      `the cluster's ${GOFKA_VERSION} is above ${latestGofkaVersionOf(this.#context.settings.config)}, the latest that this release ` +
        "of Gofka knows; install the release that the other nodes run",
    );
  }

  /** Called when the committed image advances, and when a worker applies it. */
  metadataChanged(): void {
    const { committed, settings } = this.#context;
    const level = levelOf(committed.image, GOFKA_VERSION);
    if (level > latestGofkaVersionOf(settings.config)) return this.#stopAsTooOld();
    const self = this.registration;
    if (self === undefined) {
      if (this.#registeredAt !== undefined && !this.#hasLeft) {
        this.#hasLeft = true;
        this.#out.log(
          "error",
          "this broker was unregistered from the cluster; restart it to register it again",
          {},
        );
      }
      return;
    }
    if (this.#registeredAt === undefined) {
      this.#registeredAt = committed.image.lastOffset;
      this.publishBrokerEpoch();
    }
    // Send a heartbeat right away, so that the broker is unfenced sooner.
    if (self.fenced && !this.#hasLeft && this.#isReady) this.#sendHeartbeat();
  }

  /**
   * Sends the broker epoch to the log directory actor, which writes it to disk. Repeated if that
   * actor's worker restarts.
   */
  publishBrokerEpoch(): void {
    const self = this.registration;
    if (self === undefined) return;
    const hasOthers = this.#context.settings.config.quorum.listen !== null;
    const { brokerEpoch } = self;
    this.#out.tell(logDirectoryRef(), "registered", { brokerEpoch, hasOthers });
  }

  get #isReady(): boolean {
    return this.#registeredAt !== undefined && this.#context.isApplied(this.#registeredAt);
  }

  /** Sends a heartbeat. The active controller also fences brokers whose sessions have expired. */
  beat(): void {
    const { settings, proposer, monotonicMs } = this.#context;
    this.#out.startTimer("brokers", settings.config.brokerHeartbeatIntervalMs, "brokersDue", {});
    this.#sendHeartbeat();
    const { image } = proposer;
    if (image === undefined) return;
    for (const broker of this.#sessions.overdue(image, settings.nodeId, monotonicMs())) {
      this.heartbeatsMissed += 1;
      const because = `node ${broker.brokerId} sent no heartbeat within broker.session.timeout.ms`;
      this.#fence(
        broker,
        because,
        "fencing a broker: no heartbeat within broker.session.timeout.ms",
      );
    }
  }

  streamMissed(nodeId: number): void {
    const broker = this.#context.proposer.image?.brokers().get(nodeId);
    if (broker === undefined || broker.fenced) return;
    const because = `the connection to node ${nodeId} broke and wasn't restored: the node or the network is down`;
    this.#fence(broker, because, "fencing a broker: its connection broke and wasn't restored");
  }

  #fence(broker: BrokerRegistration, because: string, event: string): void {
    const { proposer, contextOf } = this.#context;
    const { image } = proposer;
    if (image === undefined) return;
    this.#out.log("warn", event, { brokerId: broker.brokerId });
    proposer.proposeInParts(fencing(contextOf(image), broker), { because });
  }

  #sendHeartbeat(to?: Iterable<number>): void {
    if (this.#hasLeft) return;
    const { settings, incarnationId, proposer, forwarding, ownBlocked } = this.#context;
    const heartbeat = { incarnationId, isReady: this.#isReady, blocked: ownBlocked() };
    if (proposer.image === undefined || to !== undefined) forwarding.sendHeartbeat(heartbeat, to);
    if (proposer.image !== undefined)
      this.#onHeartbeat({ brokerId: settings.nodeId, ...heartbeat });
  }

  /**
   * Notifies all controllers, because this one may be the leader and about to lose leadership to
   * the same disk.
   */
  directoriesChanged(): void {
    this.#sendHeartbeat(this.#connected);
  }

  // ------------------------------------------------------------ shutdown

  /**
   * Controlled shutdown: resigns as the metadata leader, then asks the new leader to fence this
   * broker. Skipped if no other node is connected.
   */
  leave(withinMs: number, replyTo: ReplyTo<Record<string, never>>): void {
    if (!this.isRegistered || this.#connected.size === 0) return this.#out.reply(replyTo, {});
    this.#leaving = replyTo;
    this.#out.startTimer("leave", withinMs, "leaveDue", {});
    this.#out.ask(
      raftNodeRef(),
      "resign",
      {},
      { timeoutMs: Infinity, context: {}, into: "resigned" },
    );
  }

  askToLeave(): void {
    const self = this.registration;
    if (this.#leaving === undefined || self === undefined) return;
    const { brokerId, brokerEpoch } = self;
    this.#hasLeft = true;
    const options = { timeoutMs: Infinity, context: {}, into: "leaveAnswered" } as const;
    this.#out.ask(controllerRef(), "stopBroker", { brokerId, brokerEpoch }, options);
  }

  leaveAnswered(errorCode: ErrorCode): void {
    if (this.#leaving === undefined) return;
    const isRefused = errorCode !== ErrorCode.NONE;
    if (isRefused && errorCode !== ErrorCode.NOT_CONTROLLER) {
      this.#out.log(
        "warn",
        "controlled shutdown failed: the controller did not fence this broker",
        { errorCode },
      );
    }
    const shouldRetry = errorCode === ErrorCode.NOT_CONTROLLER && this.#connected.size > 0;
    if (shouldRetry) this.#out.startTimer("leaveAgain", RETRY_MS, "leaveAgainDue", {});
    else this.left();
  }

  left(): void {
    const replyTo = this.#leaving;
    this.#leaving = undefined;
    this.#out.stopTimer("leave");
    if (replyTo !== undefined) this.#out.reply(replyTo, {});
  }

  // ------------------------------------------------------------ as the active controller

  begin(image: MetadataImage): void {
    this.#sessions.begin(image, this.#context.monotonicMs());
    this.#lost.begin();
    if (this.#context.blocked.any) this.#moveFromBlocked(image);
  }

  isTaken(image: MetadataImage, broker: BrokerRegistration): boolean {
    return this.#sessions.isTaken(image, broker, this.#context.monotonicMs());
  }

  /**
   * Whether the broker's release is below the cluster's `gofka.version`, and so would misread its
   * data.
   */
  isTooOld(image: MetadataImage, broker: BrokerRegistration): boolean {
    const level = levelOf(image, GOFKA_VERSION);
    const { max: supported } = rangeOf(broker, GOFKA_VERSION);
    if (supported >= level) return false;
    const { brokerId, incarnationId } = broker;
    if (this.#tooOld.get(brokerId) !== incarnationId) {
      this.#tooOld.set(brokerId, incarnationId);
      const event =
        "refused to register a broker: its release of Gofka is too old for the cluster; install the release that this node runs";
      this.#out.log("error", event, { brokerId, supported, needed: level });
    }
    return true;
  }

  startSession(brokerId: number): void {
    this.#sessions.registered(brokerId, this.#context.monotonicMs());
  }

  connected(nodeId: number): void {
    this.#connected.add(nodeId);
    this.#lost.opened(nodeId);
    this.#context.forwarding.reached(nodeId);
    this.#sessions.streamChanged(nodeId);
    this.register();
  }

  disconnected(nodeId: number): void {
    this.#connected.delete(nodeId);
    this.#lost.closed(nodeId);
    this.#sessions.streamChanged(nodeId);
    this.#context.forwarding.lost(nodeId);
  }

  #moveFromBlocked(image: MetadataImage): void {
    const { proposer, contextOf } = this.#context;
    const because = "a disk filled up, hung or recovered";
    proposer.proposeInParts(movesFromBlocked(contextOf(image)), { because });
  }

  #onHeartbeat(heartbeat: Heartbeat): void {
    const { proposer, monotonicMs, contextOf, blocked } = this.#context;
    const hasChanged = blocked.update(heartbeat.brokerId, heartbeat.blocked);
    const { image } = proposer;
    if (image === undefined) return;
    if (hasChanged) this.#moveFromBlocked(image);
    const broker = this.#sessions.heartbeat(image, heartbeat, monotonicMs());
    if (broker === undefined) return;
    const because = `node ${broker.brokerId} is ready`;
    proposer.proposeInParts(unfencing(contextOf(image), broker), { because });
  }

  receive(nodeId: number, message: unknown): void {
    const { forwarding, proposer } = this.#context;
    const request = forwarding.receive(nodeId, message);
    if (request === undefined) return;
    if (request.say === "alive") return this.#onHeartbeat({ brokerId: nodeId, ...request });
    const { id, name, args } = request;
    if (proposer.image === undefined) return forwarding.refuse(nodeId, id);
    const options = {
      timeoutMs: Infinity,
      context: { nodeId, id },
      into: "forwardedDone",
    } as const;
    this.#out.ask(controllerRef(), name, args as never, options);
  }

  answer({ outcome, context: { nodeId, id } }: ArgsOf<ControllerSelf, "forwardedDone">): void {
    const { forwarding, committed } = this.#context;
    if (outcome.ok) forwarding.answer(nodeId, id, outcome.value, committed.image.lastOffset);
    else forwarding.refuse(nodeId, id);
  }
}

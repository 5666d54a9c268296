// What a controller has to do with those of other nodes. Where another leads, it has its own broker
// registered there, says again and again that it is there, and at its end has it fenced
// (`BrokerLifecycleManager`). Where it leads itself, it does as it is asked and fences who is not heard of.

import { GOFKA_VERSION, latestGofkaVersionOf, levelOf, rangeOf } from "../../metadata/features.ts";
import type { BrokerRegistration, MetadataImage } from "../../metadata/image.ts";
import type { ArgsOf, Outbox, ReplyTo } from "../../runtime/actor.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { logDirectoryRef } from "../log-directory/messages.ts";
import { raftNodeRef } from "../raft-node/messages.ts";
import type { BlockedDirectories } from "./blocked-directories.ts";
import { withoutBlocked } from "./blocked-directories.ts";
import { brokerOf, startOf } from "./bootstrap.ts";
import type { Heartbeat } from "./broker-sessions.ts";
import { BrokerSessions } from "./broker-sessions.ts";
import { fencing, unfencing } from "./brokers.ts";
import type { CommittedImage } from "./committed-image.ts";
import type { ControllerSelf } from "./events.ts";
import type { Forwarding } from "./forwarding.ts";
import { CHANNEL } from "./forwarding.ts";
import { LostStreams } from "./lost-streams.ts";
import type { ControllerSettings } from "./messages.ts";
import { controllerRef } from "./messages.ts";
import type { PlanContext } from "./plan.ts";
import type { Proposer } from "./proposer.ts";

const ASK_AGAIN_MS = 100;

type NodesOutbox = Pick<
  Outbox<ControllerSelf>,
  "ask" | "log" | "peer" | "reply" | "startTimer" | "stopNode" | "stopTimer" | "tell"
>;

type NodesContext = {
  readonly settings: ControllerSettings;
  /** Tells this run of the node from those before. */
  readonly incarnationId: string;
  readonly forwarding: Forwarding;
  readonly proposer: Proposer;
  readonly committed: CommittedImage;
  readonly monotonicMs: () => number;
  /** Whether every worker has applied that offset. */
  readonly isApplied: (offset: number) => boolean;
  readonly contextOf: (image: MetadataImage) => PlanContext;
  /** Of all nodes. */
  readonly blocked: BlockedDirectories;
  /** Of this node. */
  readonly ownBlocked: () => readonly string[];
};

export class OtherNodes {
  readonly #out: NodesOutbox;
  readonly #context: NodesContext;
  readonly #sessions: BrokerSessions;
  /** A registration is under way. */
  #isRegistering = false;
  /** From where on the metadata knows this run of the node; once gone it does not come again by itself. */
  #registeredAt: number | undefined;
  readonly #connected = new Set<number>();
  readonly #lost: LostStreams;
  /** Who waits for this broker to have left. */
  #leaving: ReplyTo<Record<string, never>> | undefined;
  #hasLeft = false;
  /** The latest run of each broker that was refused, and told of. */
  readonly #tooOld = new Map<number, string>();
  /** Brokers that were fenced for having been silent. */
  heartbeatsMissed = 0;

  constructor(out: NodesOutbox, context: NodesContext) {
    this.#out = out;
    this.#context = context;
    this.#sessions = new BrokerSessions(context.settings.config.brokerSessionTimeoutMs);
    this.#lost = new LostStreams(out, context.monotonicMs);
  }

  join(): void {
    this.#out.peer({ do: "hear", lane: "control", channel: CHANNEL });
    this.#out.startTimer("brokers", 0, "brokersDue", {});
  }

  // ------------------------------------------------------------ as one that follows

  /** This run of the node, as the metadata has it. */
  get #self(): BrokerRegistration | undefined {
    const { committed, settings, incarnationId } = this.#context;
    const broker = committed.image.brokers().get(settings.nodeId);
    return broker?.incarnationId === incarnationId ? broker : undefined;
  }

  get isRegistered(): boolean {
    return this.#self !== undefined;
  }

  /** What clients may be served by: the others know that this broker is there. */
  get isUnfenced(): boolean {
    return this.#self?.fenced === false;
  }

  /** Known to one that leads. */
  get silentMs(): ReadonlyMap<number, number> {
    return this.#sessions.silentMs(this.#context.monotonicMs());
  }

  /** This process stood still for so long that another one has taken its place. */
  get isReplaced(): boolean {
    const { committed, settings } = this.#context;
    const isThere = committed.image.brokers().has(settings.nodeId);
    return this.#registeredAt !== undefined && isThere && !this.isRegistered;
  }

  stopAsReplaced(): void {
    this.#out.stopNode(
      `another process with node.id ${this.#context.settings.nodeId} has registered meanwhile, and ` +
        "is this broker now; give each node an id and a data directory of its own",
    );
  }

  leaderIs(leaderId: number | null): void {
    const { forwarding, settings } = this.#context;
    forwarding.leaderId = leaderId === settings.nodeId ? null : leaderId;
    if (leaderId !== null) forwarding.ledBy(leaderId);
    this.register();
  }

  /** A leader registers itself as it begins; others ask it to. */
  register(): void {
    const { forwarding, settings, incarnationId } = this.#context;
    if (this.#isRegistering || this.#registeredAt !== undefined) return;
    if (forwarding.leaderId === null) return;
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
    this.#out.startTimer("register", ASK_AGAIN_MS, "registerDue", {});
  }

  #stopAsTooOld(): void {
    this.#out.stopNode(
      `the cluster's ${GOFKA_VERSION} is above ${latestGofkaVersionOf(this.#context.settings.config)}, the latest that this release ` +
        "of Gofka knows; install the release that the other nodes run",
    );
  }

  /** The metadata, or what workers have of it, has moved. */
  moved(): void {
    const { committed, settings } = this.#context;
    const level = levelOf(committed.image, GOFKA_VERSION);
    if (level > latestGofkaVersionOf(settings.config)) return this.#stopAsTooOld();
    const self = this.#self;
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
      this.tellDirectories();
    }
    // Whoever waits for this broker need not wait for its next heartbeat.
    if (self.fenced && !this.#hasLeft && this.#isReady) this.#sayAlive();
  }

  /** Under which epoch they are written. Told again after the death of the worker that marks them. */
  tellDirectories(): void {
    const self = this.#self;
    if (self === undefined) return;
    const hasOthers = this.#context.settings.config.quorum.listen !== null;
    const { brokerEpoch } = self;
    this.#out.tell(logDirectoryRef(), "registered", { brokerEpoch, hasOthers });
  }

  get #isReady(): boolean {
    return this.#registeredAt !== undefined && this.#context.isApplied(this.#registeredAt);
  }

  /** Says that this broker is there; whoever leads looks who is not. */
  beat(): void {
    const { settings, proposer, monotonicMs } = this.#context;
    this.#out.startTimer("brokers", settings.config.brokerHeartbeatIntervalMs, "brokersDue", {});
    this.#sayAlive();
    const { image } = proposer;
    if (image === undefined) return;
    for (const broker of this.#sessions.overdue(image, settings.nodeId, monotonicMs())) {
      this.heartbeatsMissed += 1;
      const because = `nothing was heard of node ${broker.brokerId} for longer than broker.session.timeout.ms`;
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
    const because = `the connection to node ${nodeId} broke and did not come back: it died, or the network did`;
    this.#fence(
      broker,
      because,
      "fencing a broker: its connection broke, and it did not come back",
    );
  }

  #fence(broker: BrokerRegistration, because: string, event: string): void {
    const { proposer, contextOf } = this.#context;
    const { image } = proposer;
    if (image === undefined) return;
    this.#out.log("warn", event, { brokerId: broker.brokerId });
    proposer.proposeInParts(fencing(contextOf(image), broker), { because });
  }

  #sayAlive(to?: Iterable<number>): void {
    if (this.#hasLeft) return;
    const { settings, incarnationId, proposer, forwarding, ownBlocked } = this.#context;
    const heartbeat = { incarnationId, isReady: this.#isReady, blocked: ownBlocked() };
    if (proposer.image === undefined || to !== undefined) forwarding.sayAlive(heartbeat, to);
    if (proposer.image !== undefined) this.#heard({ brokerId: settings.nodeId, ...heartbeat });
  }

  /** All controllers are told: this one may lead, and lose that by the very disk that hangs. */
  directoriesChanged(): void {
    this.#sayAlive(this.#connected);
  }

  // ------------------------------------------------------------ the end

  /**
   * Controlled shutdown: another is to lead the metadata, and has this broker fenced at once. Where no
   * other node is there, nobody is to be told.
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
    const self = this.#self;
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
    const mayHelp = errorCode === ErrorCode.NOT_CONTROLLER && this.#connected.size > 0;
    if (mayHelp) this.#out.startTimer("leaveAgain", ASK_AGAIN_MS, "leaveAgainDue", {});
    else this.left();
  }

  left(): void {
    const replyTo = this.#leaving;
    this.#leaving = undefined;
    this.#out.stopTimer("leave");
    if (replyTo !== undefined) this.#out.reply(replyTo, {});
  }

  // ------------------------------------------------------------ as the one that leads

  begin(image: MetadataImage): void {
    this.#sessions.begin(image, this.#context.monotonicMs());
    this.#lost.begin();
    if (this.#context.blocked.any) this.#moveFromBlocked(image);
  }

  isTaken(image: MetadataImage, broker: BrokerRegistration): boolean {
    return this.#sessions.isTaken(image, broker, this.#context.monotonicMs());
  }

  /** It would misread what may have been written since all others were upgraded. */
  isTooOld(image: MetadataImage, broker: BrokerRegistration): boolean {
    const level = levelOf(image, GOFKA_VERSION);
    const { max: supported } = rangeOf(broker, GOFKA_VERSION);
    if (supported >= level) return false;
    const { brokerId, incarnationId } = broker;
    if (this.#tooOld.get(brokerId) !== incarnationId) {
      this.#tooOld.set(brokerId, incarnationId);
      const event =
        "refused to register a broker: its release of Gofka is too old for the cluster; install the one that this node runs";
      this.#out.log("error", event, { brokerId, supported, needed: level });
    }
    return true;
  }

  isThere(brokerId: number): void {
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
    const because = "a disk is full or hangs, or takes records again";
    proposer.proposeInParts(withoutBlocked(contextOf(image)), { because });
  }

  #heard(heartbeat: Heartbeat): void {
    const { proposer, monotonicMs, contextOf, blocked } = this.#context;
    const isNews = blocked.heard(heartbeat.brokerId, heartbeat.blocked);
    const { image } = proposer;
    if (image === undefined) return;
    if (isNews) this.#moveFromBlocked(image);
    const broker = this.#sessions.heard(image, heartbeat, monotonicMs());
    if (broker === undefined) return;
    const because = `node ${broker.brokerId} is ready`;
    proposer.proposeInParts(unfencing(contextOf(image), broker), { because });
  }

  hear(nodeId: number, message: unknown): void {
    const { forwarding, proposer } = this.#context;
    const said = forwarding.hear(nodeId, message);
    if (said === undefined) return;
    if (said.say === "alive") return this.#heard({ brokerId: nodeId, ...said });
    const { id, name, args } = said;
    if (proposer.image === undefined) return forwarding.refuse(nodeId, id);
    const options = { timeoutMs: Infinity, context: { nodeId, id }, into: "askedFor" } as const;
    this.#out.ask(controllerRef(), name, args as never, options);
  }

  answer({ outcome, context: { nodeId, id } }: ArgsOf<ControllerSelf, "askedFor">): void {
    const { forwarding, committed } = this.#context;
    if (outcome.ok) forwarding.answer(nodeId, id, outcome.value, committed.image.lastOffset);
    else forwarding.refuse(nodeId, id);
  }
}

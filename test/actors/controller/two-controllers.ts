// Two controllers that exchange encoded messages. The first leads, on a Raft node that commits
// immediately. The second follows and receives client requests.

import { success } from "../../../protocol/src/base/outcome.ts";
import { featureRecords } from "../../../src/actors/controller/bootstrap.ts";
import { controllerActor } from "../../../src/actors/controller/controller.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { encodeMetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { Outbox, PeerCommand, Protocol, ReplyTo } from "../../../src/runtime/actor.ts";
import { packWithBlobs, unpackWithBlobs } from "../../../src/runtime/envelope.ts";
import { settingsOf } from "./plan-context.ts";

type Method = (args: unknown, replyTo?: ReplyTo<unknown>) => void;
type AskOptions = { readonly context: unknown; readonly into: string };

/** Features that the recorded release doesn't have. */
const laterFeatures: ReadonlySet<string> = new Set(["gofka.version", "transaction.version"]);

const methodOf = (message: string): string => `on${message[0]!.toUpperCase()}${message.slice(1)}`;

class Node {
  readonly sent: Uint8Array[] = [];
  /** The reasons it gave for stopping the node. */
  readonly stops: string[] = [];
  /** The messages sent to its workers, in order. */
  readonly published: string[] = [];
  readonly #controller: Readonly<Record<string, Method>>;
  readonly #due: (() => void)[] = [];
  readonly #answers = new Map<number, (value: unknown) => void>();
  #calls = 0;
  #lastOffset = -1;

  constructor(nodeId: number) {
    const out = {
      tell: (_to: unknown, message: string, args: Readonly<Record<string, unknown>>) =>
        this.#onMessage(message, args),
      ask: (to: { kind: string }, message: string, args: unknown, options: AskOptions) =>
        this.#asked(to.kind, message, args, options),
      pass: (_to: unknown, message: string, _args: unknown, replyTo: ReplyTo<unknown>) =>
        this.#answers.get(replyTo.callId)!(ofRaftNode[message]),
      reply: (replyTo: ReplyTo<unknown>, value: unknown) =>
        this.#answers.get(replyTo.callId)!(value),
      peer: (command: PeerCommand) => {
        if (command.do === "send") this.sent.push(packWithBlobs(command.message).head);
      },
      startTimer: () => {},
      stopTimer: () => {},
      log: () => {},
      stopNode: (reason: string) => void this.stops.push(reason),
      workerIndex: 0,
      workerCount: 1,
    };
    let seed = nodeId;
    const environment = {
      wallMs: () => 0,
      monotonicMs: () => 0,
      uint32: () => 0,
      bytes: (length: number) => new Uint8Array(length).fill(seed++),
    };
    const properties = {
      "node.id": String(nodeId),
      "controller.quorum.voters": "1@one:1,2@two:1",
      listeners: "PLAINTEXT://:1,CONTROLLER://:2",
      "controller.listener.names": "CONTROLLER",
      "advertised.listeners": `PLAINTEXT://node${nodeId}:1`,
    };
    this.#controller = controllerActor.create(
      settingsOf(properties, { nodeId }),
      out as unknown as Outbox<Protocol> as never,
      environment as never,
    ) as unknown as Readonly<Record<string, Method>>;
  }

  /**
   * Loads the records as a snapshot, so that brokers get the epochs that the recorded messages use.
   */
  begin(records: readonly MetadataRecord[]): void {
    const lastOffset = this.#lastOffset;
    const entries = records.map((record) => ({
      offset: lastOffset,
      record: encodeMetadataRecord(record),
    }));
    this.tell("committed", { snapshot: true, entries, lastOffset });
  }

  tell(message: string, args: unknown): void {
    this.#due.push(() => this.#controller[methodOf(message)]!(args));
    this.#run();
  }

  ask(message: string, args: unknown, answered: (value: unknown) => void): void {
    const callId = this.#calls++;
    this.#answers.set(callId, answered);
    this.#due.push(() => this.#controller[methodOf(message)]!(args, { worker: 0, callId }));
    this.#run();
  }

  receive(nodeId: number, bytes: Uint8Array): void {
    const message = unpackWithBlobs(bytes, []);
    this.tell("peerMessage", { nodeId, directoryId: null, message });
  }

  #isRunning = false;

  #run(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    for (let next = this.#due.shift(); next !== undefined; next = this.#due.shift()) next();
    this.#isRunning = false;
  }

  /** The worker's broker applies each image immediately. */
  #onMessage(message: string, args: Readonly<Record<string, unknown>>): void {
    if (message !== "imageReplaced" && message !== "imageChanged") return;
    this.published.push(message);
    const { lastOffset: offset } = (args["image"] ?? args["delta"]) as { lastOffset: number };
    this.tell("workerApplied", { workerIndex: 0, offset });
  }

  #asked(kind: string, message: string, args: unknown, { context, into }: AskOptions): void {
    const answer = (value: unknown): void => this.tell(into, { outcome: success(value), context });
    if (kind === "controller") return this.ask(message, args, answer);
    if (message === "scanForImport") return answer(success({ topics: [], cluster: null }));
    if (message === "confirm") return answer(success({ end: this.#lastOffset + 1 }));
    if (message !== "propose") return;
    this.#commit((args as { records: readonly Uint8Array[] }).records);
    answer(success({ lastOffset: this.#lastOffset }));
  }

  #commit(records: readonly Uint8Array[]): void {
    const entries = records.map((record) => ({ offset: ++this.#lastOffset, record }));
    this.tell("committed", { snapshot: false, entries, lastOffset: this.#lastOffset });
  }
}

const ofRaftNode: Readonly<Record<string, unknown>> = {
  changeVoters: { result: "done" },
  describeQuorum: {
    leaderId: 1,
    term: 1,
    leaderSinceMs: 5,
    highWatermark: 7,
    voters: [],
    observers: [],
  },
};

type Registration = readonly [
  say: string,
  id: number,
  name: string,
  args: { readonly broker: { readonly incarnationId: string } },
];

export class TwoControllers {
  readonly leader = new Node(1);
  readonly follower = new Node(2);
  /** The follower's incarnation id. */
  readonly incarnationId: string;

  /** Starts from a cluster created by an earlier release. */
  constructor() {
    this.leader.tell("workerJoined", { workerIndex: 0 });
    const features = featureRecords(null, settingsOf().config).filter(
      ({ kind, value }) => kind !== "FeatureLevelRecord" || !laterFeatures.has(value.name),
    );
    this.leader.begin(features);
    this.leader.tell("leaderIs", { leaderId: 1 });
    this.leader.tell("becameLeader", { term: 1 });
    this.follower.tell("leaderIs", { leaderId: 1 });
    const [, , , { broker }] = unpackWithBlobs(this.follower.sent[0]!, []) as Registration;
    this.incarnationId = broker.incarnationId;
    // Discard the follower's own registration.
    this.follower.sent.length = 0;
    this.leader.sent.length = 0;
  }

  /** Returns the request that the follower forwards, and the leader's reply. */
  ask(message: string, args: unknown): { readonly asked: Uint8Array; readonly answer: Uint8Array } {
    this.follower.ask(message, args, () => {});
    const asked = this.follower.sent.pop()!;
    this.leader.receive(2, asked);
    return { asked, answer: this.leader.sent.pop()! };
  }

  /** Returns the client's reply if the leader rejects the request, and if the leader is lost. */
  refusals(message: string, args: unknown): { readonly refused: unknown; readonly lost: unknown } {
    let answer: unknown;
    const ask = (): void => this.follower.ask(message, args, (value) => void (answer = value));
    ask();
    const [, id] = unpackWithBlobs(this.follower.sent.pop()!, []) as [string, number];
    const refusal = ["refusal", id];
    this.follower.tell("peerMessage", { nodeId: 1, directoryId: null, message: refusal });
    const refused = answer;
    ask();
    this.follower.tell("peerClosed", { nodeId: 1, detail: "" });
    const lost = answer;
    this.follower.tell("peerOpened", { nodeId: 1, directoryId: null });
    return { refused, lost };
  }
}

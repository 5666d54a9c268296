// The follower's half: for every partition of this worker that follows it asks the node that leads it for what
// comes behind the end of its log, hands that to the partition, and says up to where it counts there.
//
// Wherever anything is in doubt, because a stream broke, a call failed or something does not fit, the
// subscription ends and the partition is followed anew from where its log ends. Nothing is asked for again
// within one.

import { joined } from "../../../../protocol/src/base/bytes.ts";
import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import type { ArgsOf as ArgsOfProtocol, Environment } from "../../../runtime/actor.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { FollowerReply, PartitionProtocol } from "../../partition/messages.ts";
import { partitionRef } from "../../partition/messages.ts";
import type { LeaderMessage, Limits, MarksItem, RecordsItem } from "../conversation.ts";
import { CHANNEL } from "../conversation.ts";
import type { ArgsOf, ReplicatorOutbox, SayTurn } from "../events.ts";
import type { FollowArgs, KnownBroker } from "../messages.ts";
import { Followed, NO_SUB } from "./followed.ts";
import { NO_MESSAGE, ReceivedMessages } from "./received-messages.ts";
import { Retries } from "./retries.ts";
import type { Source } from "./source.ts";
import { Sources } from "./sources.ts";

type ArgsOfPartition<K extends keyof PartitionProtocol> = ArgsOfProtocol<PartitionProtocol, K>;

export type FollowerSettings = {
  readonly nodeId: number;
  readonly limits: Limits;
  readonly backoffMs: number;
  /** The largest that any node takes from a producer. */
  readonly batchBytesMax: number;
};

/** Elections and starts are over sooner. */
const FAILURES_BEFORE_TOLD = 8;

export class FollowerHalf {
  readonly #out: ReplicatorOutbox;
  readonly #say: SayTurn;
  readonly #settings: FollowerSettings;
  readonly #sources: Sources;
  readonly #retries: Retries;
  readonly #received: ReceivedMessages;
  /** By the partition's key. */
  readonly #followed = new Map<string, Followed>();
  readonly #byId = new Map<number, Followed>();
  readonly #bySub = new Map<number, Followed>();
  #ids = 0;
  #subs = NO_SUB;

  constructor(
    out: ReplicatorOutbox,
    environment: Environment,
    say: SayTurn,
    settings: FollowerSettings,
  ) {
    this.#out = out;
    this.#say = say;
    this.#settings = settings;
    this.#sources = new Sources(out, settings.nodeId);
    this.#received = new ReceivedMessages(out);
    this.#retries = new Retries(out, environment, settings.backoffMs);
  }

  // ------------------------------------------------------------ what partitions say

  follow(args: FollowArgs): void {
    const { key } = partitionRef(args.topicId, args.index);
    const before = this.#followed.get(key);
    if (args.leaderId < 0) return this.#forget(before);
    const source = this.#sources.need(args.leaderId);
    const followed = new Followed(++this.#ids, source, args);
    source.followed.add(followed);
    this.#forget(before);
    this.#followed.set(key, followed);
    this.#byId.set(followed.id, followed);
    this.#begin(followed);
  }

  unfollow(topicId: string, index: number): void {
    this.#forget(this.#followed.get(partitionRef(topicId, index).key));
  }

  #forget(followed: Followed | undefined): void {
    if (followed === undefined) return;
    this.#end(followed);
    followed.isOver = true;
    this.#followed.delete(followed.ref.key);
    this.#byId.delete(followed.id);
    const { source } = followed;
    source.followed.delete(followed);
    this.#sources.left(source);
  }

  // ------------------------------------------------------------ streams

  brokersKnown(brokers: ReadonlyMap<number, KnownBroker>): void {
    if (!this.#sources.brokersKnown(brokers)) return;
    for (const source of this.#sources.all()) this.#beginAll(source);
  }

  opened(nodeId: number, workerIndex: number): void {
    this.#beginAll(this.#sources.opened(nodeId, workerIndex));
  }

  closed(nodeId: number, workerIndex: number): void {
    this.#beginAll(this.#sources.closed(nodeId, workerIndex));
  }

  sourcesDue(): void {
    this.#sources.forgetUnused();
  }

  /** Whatever was under way on the stream before is lost, or comes too late. */
  #beginAll(source: Source | undefined): void {
    if (source === undefined) return;
    for (const followed of source.followed) {
      this.#drop(followed);
      this.#begin(followed);
    }
  }

  // ------------------------------------------------------------ subscriptions

  /** If nothing stands against it. */
  #begin(followed: Followed): void {
    const { source, sub, unanswered, isPausing, isOver } = followed;
    if (source.session === undefined || sub !== NO_SUB) return;
    if (unanswered > 0 || isPausing || isOver) return;
    followed.sub = ++this.#subs;
    followed.nextOffset = followed.endOffset;
    followed.bytesTaken = 0;
    this.#bySub.set(followed.sub, followed);
    source.follow(followed);
    this.#say.ask();
  }

  /** The leader does not know of it any more. */
  #drop(followed: Followed): void {
    this.#bySub.delete(followed.sub);
    followed.sub = NO_SUB;
    followed.pieces = [];
  }

  #end(followed: Followed): void {
    if (followed.sub === NO_SUB) return;
    followed.source.leave(followed.sub);
    this.#say.ask();
    this.#drop(followed);
  }

  /** Tries again in a while. */
  #pause(followed: Followed, why: string): void {
    const pauseMs = this.#retries.pause(followed);
    if (followed.failures !== FAILURES_BEFORE_TOLD) return;
    this.#out.log("warn", "partition cannot follow its leader; it goes on trying", {
      partition: followed.ref.key,
      leaderId: followed.source.nodeId,
      why,
      pauseMs,
    });
  }

  retriesDue(): void {
    for (const followed of this.#retries.take()) this.#begin(followed);
  }

  /** What this run of turns has brought, in as few messages as it fits in. */
  say(): void {
    for (const source of this.#sources.all()) {
      const { nodeId, workerIndex } = source;
      for (const message of source.takeMessages(this.#settings.limits)) {
        const to = { nodeId, workerIndex: workerIndex!, channel: CHANNEL };
        this.#out.peer({ do: "send", lane: "bulk", ...to, message });
      }
    }
  }

  // ------------------------------------------------------------ what leaders say

  /** What it said makes no sense, so nobody can say what is missing. */
  invalid(nodeId: number, workerIndex: number): void {
    const source = this.#sources.of(nodeId);
    if (source?.workerIndex !== workerIndex) return;
    for (const followed of source.followed) {
      if (followed.sub !== NO_SUB) this.#refuse(followed, "a message that cannot be read");
    }
  }

  heard(nodeId: number, message: LeaderMessage): void {
    const source = this.#sources.of(nodeId);
    switch (message[0]) {
      case "records": {
        const received = this.#received.take(source, message[1]);
        for (const item of message[1]) this.#records(item, source, received);
        return this.#received.letGo(received);
      }
      case "marks":
        for (const item of message[1]) this.#marks(item);
        return;
      case "diverges": {
        const [, sub, epoch, endOffset] = message;
        return this.#truncate(sub, { divergingEpoch: { epoch, endOffset }, startAt: null });
      }
      case "begins":
        return this.#truncate(message[1], { divergingEpoch: null, startAt: message[2] });
      case "ended": {
        const followed = this.#bySub.get(message[1]);
        if (followed === undefined) return;
        this.#drop(followed);
        this.#pause(followed, describeError(message[2]).name);
      }
    }
  }

  #records(item: RecordsItem, source: Source | undefined, message: number): void {
    const [sub, from, to, highWatermark, logStartOffset, received, bytesToCome] = item;
    const followed = this.#bySub.get(sub);
    if (followed === undefined) {
      // Its leader may not know yet that it has ended, or have heard late that it ever was.
      source?.leave(sub);
      return this.#say.ask();
    }
    const problem = this.#problemOf(followed, item);
    if (problem !== undefined) return this.#refuse(followed, problem);
    let batches = received;
    if (bytesToCome > 0 || followed.pieces.length > 0) {
      // They outlive their messages.
      followed.pieces.push(received.slice());
      if (bytesToCome > 0) return;
      batches = joined(followed.pieces);
      followed.pieces = [];
    }
    followed.nextOffset = to;
    this.#replicate(followed, { from, batches, highWatermark, logStartOffset }, message);
  }

  #problemOf(followed: Followed, item: RecordsItem): string | undefined {
    const [, from, to, , , received, bytesToCome] = item;
    const { limits, batchBytesMax } = this.#settings;
    const [, , bytesInFlight] = limits;
    if (from !== followed.nextOffset || to < from) {
      return `its records go from ${from} to ${to}, and ${followed.nextOffset} was next`;
    }
    const pieces = followed.pieces.reduce((sum, { length }) => sum + length, received.length);
    if (bytesToCome > 0 && pieces + bytesToCome > batchBytesMax) {
      return `a batch of ${pieces + bytesToCome} bytes`;
    }
    // One batch may be larger than all that it may send.
    const bytesMax = bytesInFlight + batchBytesMax;
    return followed.source.bytesPending > bytesMax
      ? `it sends more than the ${bytesInFlight} bytes that it may`
      : undefined;
  }

  /** One line for a stream: a leader that is wrong once is wrong often. */
  #refuse(followed: Followed, problem: string): void {
    const { source, ref } = followed;
    if (!source.hasComplained) {
      const fields = { leaderId: source.nodeId, partition: ref.key, problem };
      this.#out.log("error", "records from a partition's leader do not fit; asking anew", fields);
    }
    source.hasComplained = true;
    this.#end(followed);
    this.#pause(followed, problem);
  }

  #marks([sub, highWatermark, logStartOffset]: MarksItem): void {
    const followed = this.#bySub.get(sub);
    if (followed === undefined) return;
    const { ref, leaderEpoch, nextOffset: from } = followed;
    if (logStartOffset <= followed.logStartOffset) {
      return this.#out.tell(ref, "leaderAt", { leaderEpoch, highWatermark, logStartOffset });
    }
    // Whoever deletes records waits until every replica has.
    const marks = { from, batches: nothing, highWatermark, logStartOffset };
    this.#replicate(followed, marks, NO_MESSAGE);
  }

  // ------------------------------------------------------------ what becomes of it

  #replicate(
    followed: Followed,
    what: Omit<ArgsOfPartition<"replicate">, "leaderEpoch">,
    message: number,
  ): void {
    const { id, sub, ref, leaderEpoch } = followed;
    const bytes = what.batches.length;
    followed.unanswered += 1;
    this.#received.hold(message);
    // No deadline: a disk may take as long as it takes.
    const options = {
      timeoutMs: Infinity,
      context: { id, sub, bytes, message },
      into: "replicated",
    } as const;
    this.#out.ask(ref, "replicate", { leaderEpoch, ...what }, options);
  }

  onReplicated({ outcome, context }: ArgsOf<"replicated">): void {
    const { id, sub, bytes, message } = context;
    this.#received.letGo(message, outcome.ok);
    const followed = this.#byId.get(id);
    if (followed === undefined) return;
    followed.unanswered -= 1;
    if (outcome.ok) followed.standsAt(outcome.value);
    // Of an earlier subscription: the next one waits until all of it is over.
    if (sub !== followed.sub) return this.#begin(followed);
    const why = whyRefused(outcome);
    if (why !== undefined) {
      this.#end(followed);
      return this.#pause(followed, why);
    }
    followed.failures = 0;
    followed.bytesTaken += bytes;
    followed.source.have(followed);
    this.#say.ask();
  }

  /** By epoch, as the leader says (KIP-101, KIP-279); it may take several steps until the logs agree. */
  #truncate(sub: number, where: Omit<ArgsOfPartition<"truncate">, "leaderEpoch" | "at">): void {
    const followed = this.#bySub.get(sub);
    if (followed === undefined) return;
    this.#drop(followed);
    followed.unanswered += 1;
    const { id, ref, leaderEpoch, endOffset, lastEpoch } = followed;
    const options = { timeoutMs: Infinity, context: { id }, into: "truncated" } as const;
    const at = { endOffset, lastEpoch };
    this.#out.ask(ref, "truncate", { leaderEpoch, at, ...where }, options);
  }

  onTruncated({ outcome, context: { id } }: ArgsOf<"truncated">): void {
    const followed = this.#byId.get(id);
    if (followed === undefined) return;
    followed.unanswered -= 1;
    const { endOffset, lastEpoch } = followed;
    if (outcome.ok) followed.standsAt(outcome.value);
    const hasMoved = followed.endOffset !== endOffset || followed.lastEpoch !== lastEpoch;
    const why =
      whyRefused(outcome) ?? (hasMoved ? undefined : "the logs part, and nothing was cut");
    if (why !== undefined) this.#pause(followed, why);
    this.#begin(followed);
  }
}

const nothing = new Uint8Array(0);

function whyRefused(outcome: Outcome<FollowerReply>): string | undefined {
  if (!outcome.ok) return `${outcome.fault}: ${outcome.detail}`;
  const { errorCode } = outcome.value;
  return errorCode === ErrorCode.NONE ? undefined : describeError(errorCode).name;
}

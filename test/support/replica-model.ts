// A randomized model test for a replica set. Messages are delayed and duplicated, nodes are killed
// and restarted, machines lose power, and leaders are replaced without knowing it. Meanwhile an
// idempotent producer writes, and readers fetch.
//
// Every record must appear once, in order, at its acknowledged offset. Records that a reader has
// seen never change, a leader's high watermark never decreases, and all logs end up identical.

import { strict as assert } from "node:assert";
import { Prng } from "../../src/base/prng.ts";
import type { ProduceReply } from "../../src/actors/partition/messages.ts";
import {
  baseOffsetOf,
  baseSequenceOf,
  batchSizeOf,
} from "../../protocol/src/kafka/record-batch.ts";
import { batchOf } from "../actors/partition/stage.ts";
import type { PendingCall } from "./actor-harness.ts";
import { hasAgreed, ReplicaSet } from "./replica-set.ts";
import type { InFlightReply } from "./replica-set.ts";

const IN_FLIGHT_MAX = 5;
const NODES = [1, 2, 3];

type Sent = { readonly at: number; readonly asked: PendingCall<ProduceReply> };
type Message = { readonly sequence: number; offset: number | undefined; sent: Sent | undefined };

export class ReplicaModel {
  readonly #prng: Prng;
  readonly #set: ReplicaSet;
  readonly #policy: string;
  readonly #messages: Message[] = [];
  /** Requests that the producer stopped waiting for. Their acknowledgements are still binding. */
  #late: { readonly message: Message; readonly sent: Sent }[] = [];
  #flying: { readonly id: number; readonly taken: InFlightReply }[] = [];
  /** Records that readers have seen. */
  readonly #seen = new Map<number, number>();
  readonly #highWatermarks = new Map<string, number>();

  constructor(seed: number) {
    this.#prng = new Prng(seed, "replicas");
    const config = {
      "min.insync.replicas": this.#prng.pick(["1", "2"]),
      "gofka.flush.policy": this.#prng.pick(["auto", "auto", "os", "group", "each"]),
      "internal.segment.bytes": this.#prng.pick(["300", "1000000"]),
    };
    this.#policy = config["gofka.flush.policy"];
    this.#set = new ReplicaSet({ config, seed });
  }

  get acknowledged(): number {
    return this.#messages.filter(({ offset }) => offset !== undefined).length;
  }

  run(steps: number): void {
    for (let step = 0; step < steps; step++) this.#step();
    this.#rest();
  }

  #step(): void {
    const float = this.#prng.float();
    if (float < 0.3) this.#produce();
    else if (float < 0.55) this.#take();
    else if (float < 0.8) this.#give();
    else if (float < 0.86) this.#read();
    else if (float < 0.9) this.#answerProposals();
    else if (float < 0.92) this.#set.tellRoles(this.#prng.pick([[1], [2], [3], NODES]));
    else if (float < 0.93) this.#set.advance(this.#prng.pick([10, 600, 20_000]));
    else if (float < 0.95) this.#end(this.#prng.pick(NODES));
    else if (float < 0.975) this.#begin(this.#prng.pick(NODES));
    else this.#elect();
    this.#hearAnswers();
  }

  // Producer

  #produce(): void {
    const leaders = this.#up().filter((id) => this.#set.toldTo(id).leads);
    if (leaders.length === 0) return;
    const waiting = this.#messages.filter(({ sent }) => sent !== undefined);
    const at = waiting[0]?.sent?.at ?? this.#prng.pick(leaders);
    if (!leaders.includes(at)) return this.#giveUpWaiting();
    const next =
      this.#messages.find(({ offset, sent }) => offset === undefined && sent === undefined) ??
      this.#newMessage();
    if (waiting.length >= IN_FLIGHT_MAX || next.sequence - this.#firstOpen() >= IN_FLIGHT_MAX)
      return;
    next.sent = { at, asked: this.#set.produce(batchOfMessage(next.sequence), { at }) };
  }

  #firstOpen(): number {
    return this.#messages.find(({ offset }) => offset === undefined)?.sequence ?? Infinity;
  }

  #newMessage(): Message {
    const message = { sequence: this.#messages.length, offset: undefined, sent: undefined };
    this.#messages.push(message);
    return message;
  }

  /** Arranges for all unacknowledged records to be resent to the current leader, in order. */
  #giveUpWaiting(): void {
    for (const message of this.#messages) {
      if (message.sent === undefined) continue;
      this.#late.push({ message, sent: message.sent });
      message.sent = undefined;
    }
  }

  #hearAnswers(): void {
    let isRefused = false;
    for (const message of this.#messages) {
      if (message.sent?.asked.answered !== true) continue;
      const { errorCode, baseOffset } = message.sent.asked.value;
      if (errorCode === 0) {
        this.#acknowledge(message, baseOffset);
        message.sent = undefined;
      } else isRefused = true;
    }
    if (isRefused) this.#giveUpWaiting();
    const answered = this.#late.filter(({ sent }) => sent.asked.answered);
    this.#late = this.#late.filter(({ sent }) => !sent.asked.answered);
    for (const { message, sent } of answered) {
      const { errorCode, baseOffset } = sent.asked.value;
      if (errorCode === 0) this.#acknowledge(message, baseOffset);
    }
  }

  #acknowledge(message: Message, offset: number): void {
    const { sequence } = message;
    assert.equal(message.offset ?? offset, offset, `record ${sequence} has two offsets`);
    message.offset = offset;
  }

  // Readers

  #read(): void {
    for (const id of this.#up()) {
      const { errorCode, records, highWatermark } = this.#set.fetch(0, id);
      if (errorCode !== 0) continue;
      const key = `${id} in epoch ${this.#set.toldTo(id).leaderEpoch}`;
      const before = this.#highWatermarks.get(key) ?? 0;
      assert.ok(highWatermark >= before, `the high watermark of ${key} went back`);
      this.#highWatermarks.set(key, highWatermark);
      for (const [offset, sequence] of sequencesIn(records)) {
        const seen = this.#seen.get(offset) ?? sequence;
        assert.equal(sequence, seen, `a reader saw two records at offset ${offset}`);
        this.#seen.set(offset, sequence);
      }
    }
  }

  // Replication

  #take(): void {
    const id = this.#prng.pick(NODES);
    if (!this.#canAsk(id)) return;
    const taken = this.#set.take(id, this.#prng.pick([1, 200, 1_000_000]));
    if (taken.reply.errorCode <= 1) this.#flying.push({ id, taken });
  }

  #canAsk(id: number): boolean {
    if (!this.#set.isUp(id)) return false;
    const role = this.#set.toldTo(id);
    return !role.leads && role.leaderId > 0 && this.#set.isUp(role.leaderId);
  }

  #give(): void {
    const at = this.#prng.below(Math.max(1, this.#flying.length));
    const message = this.#flying[at];
    if (message === undefined) return;
    // Sometimes keep the message, so that a duplicate arrives much later.
    if (!this.#prng.chance(0.1)) this.#flying.splice(at, 1);
    const { id, taken } = message;
    if (!this.#set.isUp(id)) return;
    const { errorCode } = this.#set.given(id, taken);
    if (errorCode !== 0 || !hasAgreed(taken)) return;
    if (this.#canAsk(id) && this.#prng.chance(0.8)) this.#set.report(id);
  }

  // Controller

  #answerProposals(): void {
    for (const id of this.#up()) {
      const [proposal] = this.#set.proposals(id);
      if (proposal === undefined) continue;
      // Check the proposal's epoch first, because an old proposal may already have been granted.
      const isOld = proposal.partitionEpoch !== this.#set.partitionEpoch;
      const isGood = isOld || proposal.newIsr.every(({ brokerId }) => this.#set.isUp(brokerId));
      if (!isGood) this.#set.refuseProposal(107, id);
      else if (this.#prng.chance(0.7)) this.#set.answerProposal(id);
      else this.#set.grantSilently(proposal);
    }
  }

  #up(): number[] {
    return NODES.filter((id) => this.#set.isUp(id));
  }

  /** Elects an in-sync replica. The nodes learn of it after a delay. */
  #elect(): void {
    const { isr } = this.#set;
    const eligible = isr.filter((id) => this.#set.isUp(id));
    const leaderId = eligible.length === 0 ? -1 : this.#prng.pick(eligible);
    this.#set.elect(leaderId, isr, this.#prng.pick([[], [leaderId], NODES]));
  }

  #end(id: number): void {
    if (!this.#set.isUp(id)) return;
    const { isr, leaderId } = this.#set;
    const others = isr.filter((each) => each !== id);
    if (this.#mayLosePower(id, others) && this.#prng.chance(0.5)) this.#set.cutPower(id);
    else this.#set.kill(id);
    // The node's connections close when it dies.
    if (this.#messages.some(({ sent }) => sent?.at === id)) this.#giveUpWaiting();
    this.#set.isr = others.length === 0 ? isr : others;
    if (leaderId === id) this.#elect();
    else this.#set.setIsr(this.#set.isr, this.#prng.pick([[], NODES]));
  }

  /** True if the flush policy guarantees no data loss when this node loses its unsynced writes. */
  #mayLosePower(id: number, others: readonly number[]): boolean {
    if (this.#policy === "group" || this.#policy === "each") return true;
    if (others.some((each) => this.#set.isUp(each))) return true;
    const role = this.#set.toldTo(id);
    return this.#policy === "auto" && role.leads && role.isr.length === 1;
  }

  #begin(id: number): void {
    if (this.#set.isUp(id)) return;
    this.#set.start(id);
    if (this.#set.leaderId === -1 && this.#set.isr.includes(id)) this.#elect();
  }

  // Final checks

  /** Starts all nodes and delivers all messages. */
  #rest(): void {
    for (const id of NODES) this.#begin(id);
    if (this.#set.leaderId === -1) this.#elect();
    for (let round = 0; this.#firstOpen() < Infinity; round++) {
      assert.ok(round < 1_000, `record ${this.#firstOpen()} wasn't accepted`);
      this.#produce();
      this.#set.tellRoles(NODES);
      this.#set.advance(1_000);
      this.#set.copyAll();
      this.#hearAnswers();
    }
    this.#set.tellRoles(NODES);
    this.#set.copyAll();
    this.#set.assertSameLogs(...NODES);
    this.#read();
    const stored = sequencesIn(this.#set.bytesOf(1));
    const expected = this.#messages.map(({ sequence, offset }) => [offset, sequence]);
    assert.deepEqual(stored, expected, "every record once, in order, where it was acknowledged");
  }
}

function batchOfMessage(sequence: number): Uint8Array {
  const producer = { producerId: 7, producerEpoch: 0, baseSequence: sequence };
  return batchOf([String(sequence)], producer);
}

/** Returns pairs of offset and sequence number. */
function sequencesIn(records: Uint8Array): [number, number][] {
  const found: [number, number][] = [];
  for (let at = 0; at < records.length; at += batchSizeOf(records, at)) {
    found.push([baseOffsetOf(records, at), baseSequenceOf(records, at)]);
  }
  return found;
}

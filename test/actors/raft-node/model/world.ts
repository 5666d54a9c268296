// Several model Raft nodes on a network that drops, duplicates, delays and reorders messages, with
// a schedule drawn from one seed. Disks write and sync at random times, and a power failure keeps
// an arbitrary prefix of the unsynced writes. Nodes may return with an empty disk or an earlier
// one.

import { assert } from "../../../../protocol/src/base/assert.ts";
import { Prng } from "../../../../src/base/prng.ts";
import type { LogPlace } from "../../../../src/actors/raft-node/core/log.ts";
import type { RaftMessage } from "../../../../src/actors/raft-node/core/messages.ts";
import { isVoterItself, votersOf } from "../../../../src/actors/raft-node/core/state.ts";
import type { VoterSet } from "../../../../src/actors/raft-node/core/voters.ts";
import { isVoter, majorityOf, voterOf } from "../../../../src/actors/raft-node/core/voters.ts";
import { Checker } from "./checker.ts";
import { ModelDisk, ModelNode } from "./node.ts";

type Envelope = {
  readonly from: number;
  readonly to: number;
  readonly directoryId: string | null;
  readonly message: RaftMessage;
};

/** A bug injected from outside, to check that it's detected. */
export type Spoil = {
  readonly beforeStep?: (node: ModelNode, envelope: Envelope | null) => void;
  readonly sync?: (node: ModelNode) => void;
  readonly saveVote?: (node: ModelNode) => void;
  readonly read?: (node: ModelNode, read: number) => number | null;
  readonly message?: (message: RaftMessage) => RaftMessage;
  readonly forgetsVoters?: boolean;
};

const IN_FLIGHT_MAX = 200;

export class World {
  readonly prng: Prng;
  readonly nodes: ModelNode[] = [];
  readonly checker = new Checker(() => [...this.nodes, ...this.shelf]);
  readonly wire: Envelope[] = [];
  readonly cut = new Set<string>();
  private readonly spoil: Spoil;
  private nextProposal = 1;
  private nextRead = 1;
  /** Disks that were removed from their nodes. */
  private readonly shelf: ModelNode[] = [];
  private disksMade = 0;
  private isHealing = false;
  private readonly batchesPerMessage: number;
  /** The frequency of each kind of fault in this run, per 1,000 actions. */
  private readonly odds: Record<
    | "crash"
    | "timeout"
    | "lose"
    | "double"
    | "cut"
    | "change"
    | "snapshot"
    | "transfer"
    | "full"
    | "swap"
    | "beat",
    number
  >;

  constructor(seed: number, spoil: Spoil = {}) {
    this.prng = new Prng(seed, "raft");
    this.spoil = spoil;
    const { prng } = this;
    const swarm = (most: number): number => (prng.chance(0.35) ? 0 : prng.below(most));
    this.odds = {
      crash: swarm(25),
      timeout: 5 + prng.below(prng.chance(0.2) ? 200 : 40),
      lose: swarm(150),
      double: swarm(150),
      cut: swarm(20),
      change: swarm(12),
      snapshot: swarm(25),
      transfer: swarm(10),
      full: swarm(300),
      swap: 0,
      beat: 60,
    };
    this.batchesPerMessage = prng.between(1, 3);
    const voterCount = prng.between(1, 5);
    // Raft can't tolerate a lost disk while its voter is identified only by node id (KIP-853).
    const pinned = prng.chance(0.5);
    if (pinned && voterCount > 1 && prng.chance(0.6))
      Object.assign(this.odds, { swap: 300, crash: 8, beat: 90 });
    const configured: VoterSet = Array.from({ length: voterCount }, (_, at) => ({
      nodeId: at + 1,
      directoryId: pinned ? `d${at + 1}` : null,
      endpoints: [],
    }));
    const count = voterCount + (prng.chance(0.4) ? 1 : 0);
    for (let nodeId = 1; nodeId <= count; nodeId++) {
      const joins = prng.chance(0.5);
      const isController = nodeId <= voterCount || joins;
      const options = { nodeId, directoryId: `d${nodeId}`, joins, isController, configured };
      this.nodes.push(this.started(options, new ModelDisk()));
    }
  }

  private started(options: ModelNode["options"], disk: ModelDisk): ModelNode {
    const node = new ModelNode(options, disk, {
      send: (from, to, message) => this.put(from, to, message),
      stepped: (stepping, event, effects) => this.checker.stepped(stepping, event, effects),
    });
    node.batchesPerMessage = this.batchesPerMessage;
    node.forgetsVoters = this.spoil.forgetsVoters === true;
    return node;
  }

  private put(from: number, to: number, message: RaftMessage): void {
    const sender = this.nodes.find(({ id }) => id === from)!;
    this.checker.sent(sender, to, message);
    if (this.wire.length >= IN_FLIGHT_MAX) this.wire.shift();
    const { directoryId } = sender.options;
    this.wire.push({ from, to, directoryId, message: this.spoil.message?.(message) ?? message });
  }

  run(actions: number): void {
    for (let at = 0; at < actions; at++) this.act();
    this.heal();
  }

  // ------------------------------------------------------------ faults

  private act(): void {
    const { prng, odds } = this;
    const node = prng.pick(this.nodes);
    const dice = prng.below(1000);
    let from = 0;
    const falls = (odd: number): boolean => {
      from += odd;
      return dice < from && dice >= from - odd;
    };
    if (falls(odds.crash)) return this.crash(node);
    if (falls(odds.timeout)) return this.timeOut(node);
    if (falls(odds.cut)) return this.toggleCut();
    if (falls(odds.change)) return this.changeVoters(node);
    if (falls(odds.snapshot)) return node.takeSnapshot(prng.chance(0.5) ? node.appliedEnd : 0);
    if (falls(odds.transfer)) return void node.step({ event: "transfer", to: null });
    if (falls(odds.beat)) return this.beat(node);
    if (falls(60)) return this.propose(node);
    if (falls(40)) return this.read(node);
    if (falls(120)) return this.syncSome(node);
    if (falls(120)) return this.save(node);
    this.deliver(prng.below(Math.max(1, this.wire.length)));
  }

  private crash(node: ModelNode): void {
    const { prng } = this;
    const survives = prng.below(node.queue.length + 1);
    for (const { op } of node.queue.slice(0, survives)) node.disk.log.apply(op);
    if (prng.below(1000) < this.odds.swap) return this.swapDisk(node);
    this.restart(node, node);
  }

  private restart(node: ModelNode, { options, disk }: Pick<ModelNode, "options" | "disk">): void {
    this.nodes[this.nodes.indexOf(node)] = this.started(options, disk);
  }

  private swapDisk(node: ModelNode): void {
    const own = this.shelf.filter(({ id }) => id === node.id);
    if (own.length > 0 && this.prng.chance(0.5)) return this.putBack(node, this.prng.pick(own));
    this.shelf.push(node);
    this.disksMade += 1;
    const options = { ...node.options, directoryId: `d${node.id}.${this.disksMade}` };
    this.restart(node, { options, disk: new ModelDisk() });
  }

  private putBack(node: ModelNode, before: ModelNode): void {
    this.shelf.splice(this.shelf.indexOf(before), 1, node);
    this.restart(node, before);
  }

  private timeOut(node: ModelNode): void {
    if (node.electionTimer !== null) node.step({ event: "electionTimeout" });
  }

  private beat(node: ModelNode): void {
    if (!node.beats) return;
    node.beats = false;
    this.spoil.beforeStep?.(node, null);
    node.step({ event: "heartbeatDue" });
  }

  private toggleCut(): void {
    const { prng, cut } = this;
    if (cut.size > 0 && prng.chance(0.5)) return cut.clear();
    const from = prng.pick(this.nodes).id;
    const to = prng.pick(this.nodes).id;
    cut.add(`${from}->${to}`);
    if (prng.chance(0.5)) cut.add(`${to}->${from}`);
  }

  private changeVoters(node: ModelNode): void {
    const { prng } = this;
    const other = prng.pick(this.nodes);
    const voter = { nodeId: other.id, directoryId: other.options.directoryId, endpoints: [] };
    const update = isVoterItself(other.state) ? { remove: voter } : { add: voter };
    this.spoil.beforeStep?.(node, null);
    node.step({ event: "changeVoters", change: 1, update });
  }

  private propose(node: ModelNode): void {
    const { term, role } = node.state;
    if (role.name !== "leader") return;
    const proposal = this.nextProposal++;
    const recordCount = this.prng.between(1, 3);
    node.step({ event: "proposed", proposal, term, recordCount });
  }

  private read(node: ModelNode): void {
    if (node.state.role.name !== "leader") return;
    const read = this.nextRead++;
    this.checker.readStarted(read);
    const end = this.spoil.read?.(node, read);
    if (end !== undefined && end !== null) {
      return this.checker.stepped(node, { event: "heartbeatDue" }, [
        { effect: "answerRead", read, end },
      ]);
    }
    node.step({ event: "read", read, term: node.state.term });
  }

  private syncSome(node: ModelNode): void {
    if (node.queue.length === 0) return;
    if (this.spoil.sync !== undefined) return this.spoil.sync(node);
    node.sync(this.prng.chance(0.7) ? node.queue.length : this.prng.between(1, node.queue.length));
  }

  private save(node: ModelNode): void {
    if (this.spoil.saveVote !== undefined) this.spoil.saveVote(node);
    else if (!this.isHealing && this.prng.below(1000) < this.odds.full) node.failSave();
    else node.saveVote();
  }

  private deliver(at: number): void {
    const { prng, odds } = this;
    const [envelope] = this.wire.splice(at, 1);
    if (envelope === undefined) return;
    if (prng.below(1000) < odds.double) this.wire.push(envelope);
    if (prng.below(1000) < odds.lose) return;
    if (this.cut.has(`${envelope.from}->${envelope.to}`)) return;
    this.hand(envelope);
  }

  private hand(envelope: Envelope): void {
    const { from, to, directoryId, message } = envelope;
    const node = this.nodes.find(({ id }) => id === to);
    if (node === undefined) return;
    this.spoil.beforeStep?.(node, envelope);
    node.step({ event: "received", from, directoryId, message });
  }

  // ------------------------------------------------------------ healing

  /**
   * Ends all faults, and checks that a leader is elected, all nodes converge, and new entries are
   * committed.
   */
  private heal(): void {
    this.isHealing = true;
    if (this.prng.chance(0.5) || !this.hasMajority()) this.putBackVoters();
    this.cut.clear();
    const goal = this.nextProposal++;
    let proposedIn = -1;
    for (let round = 0; round < 400; round++) {
      this.quiet();
      const leader = this.leader();
      if (leader === undefined) this.timeOut(this.prng.pick(this.nodes));
      else if (leader.state.role.name === "leader" && leader.state.term !== proposedIn) {
        proposedIn = leader.state.term;
        const recordCount = 1;
        leader.step({ event: "proposed", proposal: goal, term: proposedIn, recordCount });
      }
      for (const node of this.nodes) this.beat(node);
      for (const node of this.nodes) {
        const isBehind = leader !== undefined && node.appliedEnd < leader.appliedEnd;
        if (isBehind && this.prng.chance(0.2)) this.timeOut(node);
      }
      if (this.isSettled(goal)) return;
    }
    const states = this.nodes.map(
      ({ id, state, appliedEnd, log }) =>
        `${id} ${state.role.name} term ${state.term} leader ${state.leaderId} log ${log.start.offset}..${log.end} applied ${appliedEnd}`,
    );
    assert(false, `no progress though all is well:\n${states.join("\n")}`);
  }

  /** The node whose log would win any election among these, and the voters that it knows. */
  private bestOf(nodes: readonly ModelNode[]): { best: ModelNode; voters: VoterSet } {
    const place = ({ disk: { log } }: ModelNode): LogPlace => ({
      epoch: log.batches.at(-1)?.epoch ?? log.start.epoch,
      offset: log.end,
    });
    const [best] = nodes
      .map((node) => ({ node, ...place(node) }))
      .sort((a, b) => b.epoch - a.epoch || b.offset - a.offset);
    const { disk, options } = best!.node;
    const latest = disk.log.batches.findLast((batch) => batch.voters !== null);
    const voters = latest?.voters ?? disk.log.snapshot?.voters?.voters ?? options.configured;
    return { best: best!.node, voters };
  }

  private hasMajority(): boolean {
    const { voters } = this.bestOf(this.nodes);
    // A node with an empty log votes only for its configured voters.
    const there = this.nodes.filter(
      ({ id, options, disk }) => disk.log.end > 0 && isVoter(voters, id, options.directoryId),
    );
    return there.length >= majorityOf(voters);
  }

  /**
   * Gives each node the disk that is a voter. A leader that was removing itself has to finish doing
   * so.
   */
  private putBackVoters(): void {
    const { best, voters } = this.bestOf([...this.nodes, ...this.shelf]);
    for (const node of [...this.nodes]) {
      const isDisk = (each: ModelNode): boolean => {
        if (each.id !== node.id) return false;
        const isVotedOut = voterOf(voters, each.id) === undefined;
        return isVotedOut ? each === best : isVoter(voters, each.id, each.options.directoryId);
      };
      const before = isDisk(node) ? undefined : this.shelf.find(isDisk);
      if (before !== undefined) this.putBack(node, before);
    }
  }

  private quiet(): void {
    for (let step = 0; step < 2000; step++) {
      const waiting = this.nodes.filter(({ queue, saves }) => queue.length + saves.length > 0);
      if (waiting.length === 0 && this.wire.length === 0) return;
      for (const node of waiting) {
        this.save(node);
        this.syncSome(node);
      }
      const [envelope] = this.wire.splice(0, 1);
      if (envelope !== undefined) this.hand(envelope);
    }
  }

  private leader(): ModelNode | undefined {
    const leaders = this.nodes.filter(({ state }) => state.role.name === "leader");
    return leaders.sort((a, b) => b.state.term - a.state.term)[0];
  }

  private isSettled(goal: number): boolean {
    const leader = this.leader();
    if (leader?.applied.some((label) => label.endsWith(`:p${goal}`)) !== true) return false;
    return this.nodes.every(({ appliedEnd, state }) => {
      const isEqual = appliedEnd === leader.appliedEnd && state.log.end === leader.state.log.end;
      const isKnown = voterOf(votersOf(leader.state), state.nodeId) !== undefined;
      return isEqual && (!isKnown || !state.isController || isVoterItself(state));
    });
  }
}

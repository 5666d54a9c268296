// Messages between the transaction links of different nodes, and the handling of unanswered
// questions.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { Question } from "../../../src/actors/transaction-link/wire.ts";
import type { TransactionLinkOutbox } from "../../../src/actors/transaction-link/events.ts";
import { OtherNodes } from "../../../src/actors/transaction-link/other-nodes.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { PeerCommand, ReplyTo } from "../../../src/runtime/actor.ts";

type Sent = Extract<PeerCommand, { do: "send" }>;

const question: Question = ["mark", 7, 0, 0, true, 2, [["topic", 0, false]]];

class Stage {
  nowMs = 0;
  readonly sent: Sent[] = [];
  readonly replies = new Map<number, readonly ErrorCode[]>();
  readonly nodes: OtherNodes;
  #isDue = false;
  #isWatched = false;

  /** `drawn` is the random number that the process drew at startup. */
  constructor(drawn = 0) {
    const out = {
      peer: (command: PeerCommand) => {
        if (command.do === "send") this.sent.push(command);
      },
      tell: () => (this.#isDue = true),
      reply: ({ callId }: ReplyTo<unknown>, codes: readonly ErrorCode[]) =>
        this.replies.set(callId, codes),
      startTimer: () => (this.#isWatched = true),
    } as unknown as TransactionLinkOutbox;
    this.nodes = new OtherNodes(out, { monotonicMs: () => this.nowMs, uint32: () => drawn });
    const brokers = [2, 3].map((nodeId) => ({
      ...{ nodeId, host: `node-${nodeId}`, port: 9092, incarnationId: "run", brokerEpoch: 1 },
    }));
    this.nodes.brokersKnown(new Map(brokers.map((broker) => [broker.nodeId, broker])));
  }

  ask(nodeId: number, callId: number): void {
    this.nodes.ask(nodeId, question, { worker: 0, callId });
    this.turn();
  }

  turn(): void {
    if (this.#isDue) this.nodes.flushDue();
    this.#isDue = false;
  }

  pass(ms: number): void {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; this.nowMs += 500) {
      if (!this.#isWatched) continue;
      this.#isWatched = false;
      this.nodes.overdue();
    }
  }
}

describe("links of two nodes", () => {
  test("ignore an answer that was meant for a previous process", () => {
    const [before, after] = [new Stage(5), new Stage(6)];
    for (const stage of [before, after]) {
      stage.nodes.opened(2, 0);
      stage.ask(2, 1);
    }
    const idOf = ({ sent }: Stage): number => (sent[0]!.message as [[string, number]])[0][1];
    after.nodes.answered(2, idOf(before), [ErrorCode.NONE]);
    assert.equal(after.replies.size, 0);
    after.nodes.answered(2, idOf(after), [ErrorCode.NONE]);
    assert.deepEqual(after.replies.get(1), [ErrorCode.NONE]);
  });

  test("send each answer only to the worker that asked", () => {
    const stage = new Stage();
    for (const workerIndex of [0, 1]) stage.nodes.opened(2, workerIndex);
    stage.nodes.answer(2, 1, 40, [ErrorCode.NONE]);
    stage.nodes.answer(2, 0, 41, [ErrorCode.NONE]);
    stage.nodes.answer(2, 1, 42, [ErrorCode.NONE]);
    stage.turn();
    const routed = stage.sent.map(({ workerIndex, message }) => [
      workerIndex,
      (message as readonly (readonly unknown[])[]).map(([, id]) => id),
    ]);
    assert.deepEqual(routed, [
      [0, [41]],
      [1, [40, 42]],
    ]);
  });

  test("batch all items from one run of turns into one message", () => {
    const stage = new Stage();
    stage.nodes.opened(2, 0);
    for (const callId of [1, 2, 3]) stage.nodes.ask(2, question, { worker: 0, callId });
    stage.turn();
    assert.equal(stage.sent.length, 1);
    for (const id of [3, 1, 2] as const) stage.nodes.answered(2, id, [id]);
    assert.deepEqual(
      [...stage.replies],
      [
        [3, [3]],
        [1, [1]],
        [2, [2]],
      ],
    );
  });

  test("time out an unreachable node without delaying the others", () => {
    const stage = new Stage();
    stage.nodes.opened(3, 0);
    stage.ask(2, 1);
    stage.ask(3, 2);
    assert.deepEqual(
      stage.sent.map(({ nodeId }) => nodeId),
      [3],
    );
    stage.pass(3_000);
    assert.deepEqual(stage.replies.get(1), [ErrorCode.NOT_LEADER_OR_FOLLOWER]);
    assert.equal(stage.replies.has(2), false, "a sent question has a longer timeout");
    stage.nodes.opened(2, 0);
    stage.turn();
    assert.equal(stage.sent.length, 1, "a timed-out question isn't sent");
  });

  test("fail sent questions when the stream closes, and keep the unsent ones", () => {
    const stage = new Stage();
    stage.nodes.opened(2, 0);
    stage.ask(2, 1);
    stage.nodes.full(2, true);
    stage.ask(2, 2);
    stage.nodes.closed(2, 0);
    assert.deepEqual([...stage.replies.keys()], [1]);
    stage.nodes.opened(2, 0);
    stage.turn();
    assert.equal(stage.sent.length, 2);
  });

  test("reject an answer with the wrong number of error codes", () => {
    const stage = new Stage();
    stage.nodes.opened(2, 0);
    stage.ask(2, 1);
    stage.nodes.answered(2, 1, [0, 0]);
    assert.deepEqual(stage.replies.get(1), [ErrorCode.NOT_LEADER_OR_FOLLOWER]);
  });
});

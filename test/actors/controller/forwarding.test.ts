// Forwarding requests to another controller, and validating what it sends back.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import fc from "fast-check";
import { Forwarding } from "../../../src/actors/controller/forwarding.ts";
import { operations } from "../../../src/actors/controller/operations/index.ts";
import { fits } from "../../../src/actors/controller/shape.ts";
import type { PeerCommand } from "../../../src/runtime/actor.ts";

/** `drawn` is the random number that the process drew at startup. */
function stage(drawn = 0) {
  const sent: { nodeId: number; message: unknown[] }[] = [];
  const out = {
    peer: (command: PeerCommand) => {
      assert.ok(command.do === "send");
      sent.push({ nodeId: command.nodeId, message: command.message as unknown[] });
    },
  };
  const forwarding = new Forwarding(out, { uint32: () => drawn });
  const received: unknown[] = [];
  const ask = (deadlineMs = 100): void =>
    forwarding.forward({
      name: "deleteTopics",
      args: { topics: [] },
      deadlineMs,
      answered: (value, offset) => received.push([value, offset]),
      failed: (why) => received.push(why),
    });
  return { forwarding, sent, received, ask };
}

describe("requests to another controller", () => {
  test("go to the leader, and return with its metadata offset", () => {
    const { forwarding, sent, received, ask } = stage();
    forwarding.setLeader(2);
    ask();
    assert.deepEqual(sent, [{ nodeId: 2, message: ["ask", 1, "deleteTopics", { topics: [] }] }]);
    // A reply from another node is ignored.
    forwarding.receive(3, ["answer", 1, "forged", 7]);
    assert.deepEqual(received, []);
    forwarding.receive(2, ["answer", 1, { results: [] }, 41]);
    forwarding.receive(2, ["answer", 1, { results: [] }, 41]);
    assert.deepEqual(received, [[{ results: [] }, 41]]);
    assert.equal(forwarding.size, 0);
  });

  test("aren't confused with those of the previous process", () => {
    const [before, after] = [stage(5), stage(4_294_967_295)];
    for (const { forwarding, ask } of [before, after]) {
      forwarding.setLeader(2);
      ask();
    }
    const answer = ({ sent }: typeof before) => ["answer", sent[0]!.message[1], "done", 41];
    after.forwarding.receive(2, answer(before));
    assert.deepEqual(after.received, []);
    after.forwarding.receive(2, answer(after));
    assert.deepEqual(after.received, [["done", 41]]);
  });

  test("fail if there's no leader, or it rejects them, disconnects or times out", () => {
    const { forwarding, received, ask } = stage();
    ask();
    assert.deepEqual(received.splice(0), ["noLeader"]);
    forwarding.setLeader(2);
    ask();
    forwarding.receive(2, ["refusal", 1]);
    assert.deepEqual(received.splice(0), ["noLeader"]);
    ask();
    forwarding.lost(3);
    assert.deepEqual(received, []);
    forwarding.lost(2);
    assert.deepEqual(received.splice(0), ["lost"]);
    ask();
    assert.deepEqual(received.splice(0), ["noLeader"], "nothing is sent to a disconnected node");
    forwarding.reached(2);
    ask();
    forwarding.failPendingExcept(2);
    assert.deepEqual(received, []);
    forwarding.failPendingExcept(3);
    assert.deepEqual(received.splice(0), ["lost"], "another leads");
    ask(100);
    forwarding.expire(99);
    assert.deepEqual(received, []);
    forwarding.expire(100);
    assert.deepEqual(received, ["timeout"]);
    assert.equal(forwarding.size, 0);
  });

  test("are rejected without a crash if they're malformed or from another release", () => {
    const { forwarding, sent } = stage();
    const asked = (name: string, args: unknown) => forwarding.receive(5, ["ask", 9, name, args]);
    assert.notEqual(asked("deleteTopics", { topics: [{ name: "a", topicId: "b" }] }), undefined);
    assert.equal(sent.length, 0);
    for (const args of [
      null,
      7,
      {},
      { topics: null },
      { topics: [null] },
      { topics: [{ name: 1 }] },
    ]) {
      assert.equal(asked("deleteTopics", args), undefined);
    }
    // A kind of change that only a later release knows isn't mistaken for another.
    const voter = { nodeId: 3, directoryId: null, endpoints: [] };
    assert.notEqual(asked("changeVoters", { kind: "remove", voter }), undefined);
    assert.equal(asked("changeVoters", { kind: "update", voter }), undefined);
    assert.equal(asked("becameLeader", { term: 9 }), undefined);
    assert.deepEqual(sent.at(-1), { nodeId: 5, message: ["refusal", 9] });
    fc.assert(fc.property(fc.anything(), (message) => void forwarding.receive(5, message)));
    const any = fc.property(
      fc.constantFrom(...Object.values(operations)),
      fc.object(),
      (operation, args) => {
        // Random arguments can be valid only for a request without fields.
        const hasNoFields = operation === operations.describeQuorum;
        assert.equal(fits(args, operation.message), hasNoFields);
      },
    );
    fc.assert(any);
  });
});

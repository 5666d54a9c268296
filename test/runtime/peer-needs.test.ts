// Several actors share one stream to a node. It stays open as long as any of them needs it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { failure } from "../../protocol/src/base/outcome.ts";
import type { Outbox, PeerCommand, Protocol } from "../../src/runtime/actor.ts";
import type { ConnectionEvents } from "../../src/runtime/ports.ts";
import { ActorHarness } from "../support/actor-harness.ts";

const speaker = {
  kind: "speaker",
  create: (_: unknown, out: Pick<Outbox<Protocol>, "peer">) => ({
    onDo: (command: PeerCommand) => out.peer(command),
  }),
  placeOn: () => 0,
  mailbox: { messagesMax: 100, bytesMax: 1_000 },
};

test("keeps dialing a node until every actor has forgotten it", () => {
  const attempts: ConnectionEvents[] = [];
  const harness = new ActorHarness({
    kinds: [speaker],
    sockets: {
      listen: () => assert.fail("unexpected listen"),
      connect: (_, events) => void attempts.push(events),
    },
  });
  const say = (who: string, command: PeerCommand): void =>
    harness.act((out) => out.tell({ kind: "speaker", key: who }, "do", command));
  for (const who of ["a", "b"]) harness.worker.spawn(speaker, who, {});
  const runs = [1, 2].map((nodeId) => ({ nodeId, incarnationId: `run-${nodeId}` }));
  const hello = { clusterId: "cluster", nodeId: 1, directoryId: null };
  say("a", { do: "joinBulk", hello, runs });

  const address = { host: "node-2", port: 9092 };
  /** Fails the current attempt, and returns whether another one follows. */
  const isTried = (): boolean => {
    const before = attempts.length;
    attempts.at(-1)!.closed(failure("ECONNREFUSED", "nothing is listening"));
    harness.advance(5_000);
    return attempts.length > before;
  };
  for (const who of ["a", "b"]) say(who, { do: "dial", lane: "bulk", nodeId: 2, address });
  assert.equal(attempts.length, 1, "one stream for both");
  say("a", { do: "forget", lane: "bulk", nodeId: 2 });
  assert.ok(isTried(), "the other needs it");
  say("b", { do: "forget", lane: "bulk", nodeId: 2 });
  assert.ok(!isTried());
});

// Which lane a message to another Raft node takes. Snapshot chunks use the bulk lane once it's
// open.

import assert from "node:assert/strict";
import { test } from "node:test";
import { RaftPeers } from "../../../src/actors/raft-node/peers.ts";
import type { RaftNodeSettings } from "../../../src/actors/raft-node/messages.ts";
import type { PeerCommand } from "../../../src/runtime/actor.ts";

const voters = [1, 2].map((nodeId) => ({
  nodeId,
  directoryId: null,
  endpoints: [{ name: "CONTROLLER", host: `node-${nodeId}`, port: 9093 }],
}));

function started() {
  const commands: PeerCommand[] = [];
  const out = {
    peer: (command: PeerCommand) => void commands.push(command),
    log: () => {},
    tell: () => {},
  };
  const settings: RaftNodeSettings = {
    nodeId: 1,
    clusterId: "cluster",
    directoryId: null,
    voters,
    joins: false,
    isController: true,
    bootstrap: [],
    endpoints: [],
    listen: { host: "node-1", port: 9093 },
    directory: "/metadata",
    segmentBytes: 1_000_000,
    electionTimeoutMs: 1000,
  };
  const peers = new RaftPeers(settings, out);
  const sent = (to: number) => {
    commands.length = 0;
    peers.send(to, {
      kind: "snapshotChunk",
      term: 1,
      round: 1,
      snapshot: { offset: 10, epoch: 1 },
      position: 0,
      bytes: new Uint8Array(10),
      isLast: false,
    });
    return commands.map((command) => ("lane" in command ? `${command.do} ${command.lane}` : ""));
  };
  return { peers, commands, sent };
}

test("snapshot chunks open the bulk lane, and use it once it's connected", () => {
  const { peers, commands, sent } = started();
  assert.ok(!commands.some((command) => command.do === "dial" && command.lane === "snapshot"));
  assert.deepEqual(sent(2), ["dial snapshot", "send control"]);
  peers.bulkOpened(2);
  assert.deepEqual(sent(2), ["dial snapshot", "send snapshot"]);
  peers.bulkClosed(2);
  assert.deepEqual(sent(2), ["dial snapshot", "send control"]);
});

test("a non-voter has no known address, so it gets everything on the stream that it opened", () => {
  const { peers, commands, sent } = started();
  assert.deepEqual(sent(7), ["send control"]);
  commands.length = 0;
  peers.watch([voters[0]!]);
  // The removed voter is in the configuration, so it's still dialed.
  assert.deepEqual(
    commands.map((command) => command.do),
    ["dial"],
  );
});

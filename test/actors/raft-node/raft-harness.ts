// A Raft node on a real worker with a fake controller, which records what it receives and makes
// proposals. The disk survives restarts.

import { strict as assert } from "node:assert";
import { controllerKind } from "../../../src/actors/controller/messages.ts";
import type { RaftNodeProtocol } from "../../../src/actors/raft-node/messages.ts";
import { raftNodeRef } from "../../../src/actors/raft-node/messages.ts";
import { raftNodeActor } from "../../../src/actors/raft-node/raft-node.ts";
import type { Disk, Peers, SocketAddress } from "../../../src/runtime/ports.ts";
import type { PendingCall } from "../../support/actor-harness.ts";
import { ActorHarness } from "../../support/actor-harness.ts";

export const directory = "/data/gofka-metadata-0";

type CommittedMessage = {
  snapshot: boolean;
  entries: { offset: number; record: Uint8Array }[];
  lastOffset: number;
};
type Options = { seed?: number; segmentBytes?: number; listen?: SocketAddress };
export type Proposed = PendingCall<RaftNodeProtocol["propose"]["reply"]>;

/** Never connects to another node. */
const noPeers: Peers = { listen: () => ({ close: (done) => done() }), connect: () => {} };

export class RaftLife {
  readonly harness: ActorHarness;
  /**
   * Each delivered record's text by offset. A snapshot's records all have the snapshot's offset.
   */
  entries: [offset: number, text: string][] = [];
  lastOffset = -1;
  term: number | undefined;
  /** Number of snapshots delivered. */
  snapshots = 0;

  constructor(disk: Disk, { seed = 1, segmentBytes = 1024 * 1024, listen }: Options = {}) {
    this.harness = new ActorHarness({
      kinds: [raftNodeActor],
      puppets: [[controllerKind, "0"]],
      disk,
      seed,
      ...(listen === undefined ? {} : { peers: noPeers }),
    });
    this.harness.mayEnd = false;
    const settings = {
      nodeId: 1,
      clusterId: "cluster",
      directoryId: null,
      voters: [{ nodeId: 1, directoryId: null, endpoints: [] }],
      joins: false,
      isController: true,
      bootstrap: [],
      endpoints: [],
      listen: listen ?? null,
      directory,
      segmentBytes,
      electionTimeoutMs: 1000,
    };
    this.harness.spawn(raftNodeActor, "0", settings);
  }

  /** Subscribes the fake controller. */
  follow(): this {
    this.harness.tell(raftNodeRef(), "follow", {});
    return this;
  }

  /** Advances time and collects the messages to the controller. */
  settle(byMs = 0): void {
    this.harness.advance(byMs);
    for (const { message, args } of this.harness.take()) {
      if (message === "becameLeader") this.term = args["term"] as number;
      if (message === "lostLeadership") this.term = undefined;
      if (message === "committed") this.take(args as CommittedMessage);
    }
  }

  private take({ snapshot, entries, lastOffset }: CommittedMessage): void {
    if (snapshot) {
      this.entries = [];
      this.snapshots += 1;
    } else {
      assert.ok(lastOffset > this.lastOffset, "the committed offset only increases");
    }
    for (const { offset, record } of entries) {
      this.entries.push([offset, new TextDecoder().decode(record)]);
    }
    this.lastOffset = lastOffset;
  }

  texts(): string[] {
    return this.entries.map(([, text]) => text);
  }

  propose(...texts: string[]): Proposed {
    const records = texts.map((text) => new TextEncoder().encode(text));
    const asked = this.harness.ask(raftNodeRef(), "propose", { term: this.term ?? -1, records });
    this.settle();
    return asked;
  }

  takeSnapshot(): void {
    const records = this.texts().map((text) => new TextEncoder().encode(text));
    this.harness.tell(raftNodeRef(), "snapshotTaken", { offset: this.lastOffset, records });
    this.settle();
  }

  close(): void {
    const closed = this.harness.ask(raftNodeRef(), "close", {});
    this.settle(1000);
    assert.ok(closed.answered, "closed");
    this.harness.worker.stop();
  }
}

export function started(disk: Disk, segmentBytes?: number): RaftLife {
  const life = new RaftLife(disk, segmentBytes === undefined ? {} : { segmentBytes }).follow();
  life.settle();
  assert.notEqual(life.term, undefined, "leads");
  return life;
}

// The real Links port: one MessageChannel per pair of workers. A restarted worker gets new
// channels, so an earlier incarnation's messages can't reach it. A port's close event comes after
// all its messages, and means that the other worker is gone.
//
// Runs on: worker thread.

import type { MessagePort } from "node:worker_threads";
import { receiveMessageOnPort } from "node:worker_threads";
import { assert } from "../../../protocol/src/base/assert.ts";
import type { Envelope, LinkEvents, Links } from "../ports.ts";

type PostedEnvelope = readonly [head: Uint8Array, ...blobs: Uint8Array[]];

type WorkerNumbers = Pick<Links, "workerCount" | "metadataWorkerIndex">;
export type LinkPort = readonly [workerIndex: number, port: MessagePort];

export class PortLinks implements Links {
  readonly workerIndex: number;
  readonly workerCount: number;
  readonly metadataWorkerIndex: number;
  private readonly ports: (MessagePort | undefined)[] = [];
  private events: LinkEvents | undefined;

  constructor(workerIndex: number, workers: WorkerNumbers, linked: readonly LinkPort[]) {
    this.workerIndex = workerIndex;
    this.workerCount = workers.workerCount;
    this.metadataWorkerIndex = workers.metadataWorkerIndex;
    for (const [other, port] of linked) this.ports[other] = port;
  }

  isUp(workerIndex: number): boolean {
    return workerIndex === this.workerIndex || this.ports[workerIndex] !== undefined;
  }

  post(workerIndex: number, { head, blobs, transfer }: Envelope): void {
    this.ports[workerIndex]?.postMessage([head, ...blobs], transfer);
  }

  subscribe(events: LinkEvents): void {
    assert(this.events === undefined, "links have one subscriber");
    this.events = events;
    this.ports.forEach((port, workerIndex) => {
      if (port !== undefined) this.listen(workerIndex, port, events);
    });
  }

  /**
   * Connects a worker that has started or restarted. This notice arrives on a different port, so it
   * can overtake the previous incarnation's last messages. Those are drained first.
   */
  connect(workerIndex: number, port: MessagePort): void {
    this.drainPort(workerIndex);
    this.disconnect(workerIndex);
    this.ports[workerIndex] = port;
    if (this.events === undefined) return;
    this.listen(workerIndex, port, this.events);
    this.events.up(workerIndex);
  }

  close(): void {
    this.events = undefined;
    for (const port of this.ports) port?.close();
    this.ports.length = 0;
  }

  private listen(workerIndex: number, port: MessagePort, events: LinkEvents): void {
    port.on("message", ([head, ...blobs]: PostedEnvelope) => {
      if (this.ports[workerIndex] === port) events.envelope(workerIndex, { head, blobs });
    });
    port.on("close", () => {
      if (this.ports[workerIndex] === port) this.disconnect(workerIndex);
    });
  }

  private drainPort(workerIndex: number): void {
    const port = this.ports[workerIndex];
    if (port === undefined || this.events === undefined) return;
    for (;;) {
      const received = receiveMessageOnPort(port);
      if (received === undefined) return;
      const [head, ...blobs] = received.message as PostedEnvelope;
      this.events.envelope(workerIndex, { head, blobs });
    }
  }

  private disconnect(workerIndex: number): void {
    const port = this.ports[workerIndex];
    if (port === undefined) return;
    this.ports[workerIndex] = undefined;
    port.close();
    this.events?.down(workerIndex);
  }
}

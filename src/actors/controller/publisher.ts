// Hands the committed image to the workers of this node: whole to a worker that has none, then every change
// in order, and keeps account of how far each has followed.
//
// Nobody is told anything before the first image is worth following: that of a node that leads and has
// registered itself.

import type { MetadataDelta, MetadataImage } from "../../metadata/image.ts";
import type { Outbox, ReplyTo } from "../../runtime/actor.ts";
import { brokerRef } from "../broker/messages.ts";
import { WorkerTable } from "./worker-table.ts";
import type { ControllerProtocol } from "./messages.ts";

export type Ready = { readonly ok: boolean; readonly reason: string };
type PublisherOutbox = Pick<Outbox<ControllerProtocol>, "tell" | "reply" | "workerCount">;

export class Publisher {
  readonly #out: PublisherOutbox;
  readonly #workers = new WorkerTable();
  #image: MetadataImage;
  /** The offset from which the image is worth following. */
  #opensAt = Infinity;
  #isOpen = false;
  #askedReady: ReplyTo<Ready>[] = [];

  /** Besides having the image, the node may have to be known to others before it is ready. */
  readonly #mayServe: () => boolean;

  constructor(out: PublisherOutbox, image: MetadataImage, mayServe: () => boolean) {
    this.#out = out;
    this.#image = image;
    this.#mayServe = mayServe;
  }

  /** Whether the image is that of a cluster that this node belongs to, as far as it has got. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Whether all workers are there and have applied that offset. */
  isApplied(offset: number): boolean {
    return this.#isOpen && this.#workers.haveAll(this.#out.workerCount, offset);
  }

  /** What every worker there has applied. */
  appliedByAll(): number {
    return this.#workers.appliedByAll();
  }

  /** The image is worth following once it has reached `offset`. */
  openAt(offset: number): void {
    if (this.#isOpen) return;
    this.#opensAt = offset;
    this.#openIfDue();
  }

  /** The image has moved forward by `delta`. */
  moved(delta: MetadataDelta): void {
    if (!this.#isOpen) return this.#openIfDue();
    for (const workerIndex of this.#workers.workers()) {
      this.#out.tell(brokerRef(workerIndex), "imageChanged", { delta });
    }
  }

  /** Another image has taken its place. */
  replaced(image: MetadataImage): void {
    this.#image = image;
    if (!this.#isOpen) return this.#openIfDue();
    for (const workerIndex of this.#workers.workers()) this.joined(workerIndex);
  }

  /** A worker (again) has no image. */
  joined(workerIndex: number): void {
    this.#workers.joined(workerIndex);
    if (this.#isOpen) this.#sendWhole(workerIndex);
  }

  applied(workerIndex: number, offset: number): void {
    // A worker that was sent the image unasked has not been told of changes since.
    const hasMissed = !this.#workers.has(workerIndex) && offset < this.#image.lastOffset;
    if (hasMissed) return this.joined(workerIndex);
    this.#workers.applied(workerIndex, offset);
    this.#answerReady();
  }

  ready(replyTo: ReplyTo<Ready>): void {
    this.#askedReady.push(replyTo);
    this.#answerReady();
  }

  /** To every worker there could be: some have followed a controller that lived before this one. */
  #openIfDue(): void {
    if (this.#isOpen || this.#image.lastOffset < this.#opensAt) return;
    this.#isOpen = true;
    for (let workerIndex = 0; workerIndex < this.#out.workerCount; workerIndex++) {
      this.#sendWhole(workerIndex);
    }
  }

  #sendWhole(workerIndex: number): void {
    this.#out.tell(brokerRef(workerIndex), "imageReplaced", { image: this.#image.snapshot() });
  }

  #answerReady(): void {
    if (!this.isApplied(this.#opensAt) || !this.#mayServe()) return;
    for (const replyTo of this.#askedReady) this.#out.reply(replyTo, { ok: true, reason: "" });
    this.#askedReady = [];
  }
}

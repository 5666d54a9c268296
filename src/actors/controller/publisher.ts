// Publishes the committed image to this node's workers, first whole and then as deltas in order,
// and tracks how far each worker has applied it.
//
// Nothing is published until the image contains this node's own registration.

import type { MetadataDelta, MetadataImage } from "../../metadata/image.ts";
import type { Outbox, ReplyTo } from "../../runtime/actor.ts";
import { brokerRef } from "../broker/messages.ts";
import type { ControllerProtocol } from "./messages.ts";

export type Ready = { readonly ok: boolean; readonly reason: string };
type PublisherOutbox = Pick<Outbox<ControllerProtocol>, "tell" | "reply" | "workerCount">;

export class Publisher {
  readonly #out: PublisherOutbox;
  readonly #workers = new WorkerTable();
  #image: MetadataImage;
  /** The offset at which publishing starts. */
  #opensAt = Infinity;
  #isOpen = false;
  #askedReady: ReplyTo<Ready>[] = [];

  /** An extra condition for readiness: in a cluster, the broker must also be unfenced. */
  readonly #mayServe: () => boolean;

  constructor(out: PublisherOutbox, image: MetadataImage, mayServe: () => boolean) {
    this.#out = out;
    this.#image = image;
    this.#mayServe = mayServe;
  }

  /** Whether publishing has started. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Whether all workers have joined and applied `offset`. */
  isApplied(offset: number): boolean {
    return this.#isOpen && this.#workers.haveAll(this.#out.workerCount, offset);
  }

  /** The offset that every joined worker has applied. */
  appliedByAll(): number {
    return this.#workers.appliedByAll();
  }

  /** Starts publishing once the image reaches `offset`. */
  openAt(offset: number): void {
    if (this.#isOpen) return;
    this.#opensAt = offset;
    this.#openIfDue();
  }

  /** Publishes a delta that the image has just applied. */
  moved(delta: MetadataDelta): void {
    if (!this.#isOpen) return this.#openIfDue();
    for (const workerIndex of this.#workers.workers()) {
      this.#out.tell(brokerRef(workerIndex), "imageChanged", { delta });
    }
  }

  /** Publishes an image that replaces the current one. */
  replaced(image: MetadataImage): void {
    this.#image = image;
    if (!this.#isOpen) return this.#openIfDue();
    for (const workerIndex of this.#workers.workers()) this.joined(workerIndex);
  }

  /** Sends the whole image to a worker that has started or restarted. */
  joined(workerIndex: number): void {
    this.#workers.joined(workerIndex);
    if (this.#isOpen) this.#sendWhole(workerIndex);
  }

  applied(workerIndex: number, offset: number): void {
    // A worker that got the image before it joined has missed the deltas since.
    const hasMissed = !this.#workers.has(workerIndex) && offset < this.#image.lastOffset;
    if (hasMissed) return this.joined(workerIndex);
    this.#workers.applied(workerIndex, offset);
    this.#answerReady();
  }

  ready(replyTo: ReplyTo<Ready>): void {
    this.#askedReady.push(replyTo);
    this.#answerReady();
  }

  /**
   * Sends the image to all workers, joined or not, because some may have joined before this
   * controller restarted.
   */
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

const NO_IMAGE = -1;

/** The offset that each worker has applied. A restarted worker joins again and starts over. */
class WorkerTable {
  readonly #applied = new Map<number, number>();

  has(workerIndex: number): boolean {
    return this.#applied.has(workerIndex);
  }

  workers(): readonly number[] {
    return [...this.#applied.keys()];
  }

  /** Resets the worker's offset, because it has no image. */
  joined(workerIndex: number): void {
    this.#applied.set(workerIndex, NO_IMAGE);
  }

  applied(workerIndex: number, offset: number): void {
    this.#applied.set(workerIndex, Math.max(offset, this.#applied.get(workerIndex) ?? NO_IMAGE));
  }

  /** The offset that every joined worker has applied, or Infinity if none has joined. */
  appliedByAll(): number {
    return Math.min(Infinity, ...this.#applied.values());
  }

  /** Whether all `workerCount` workers have joined and applied `offset`. */
  haveAll(workerCount: number, offset: number): boolean {
    return this.#applied.size >= workerCount && this.appliedByAll() >= offset;
  }
}

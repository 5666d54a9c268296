// Opens a front door's listeners, either all of them or none, once the worker has metadata.

import type { Outbox, ReplyTo } from "../../../runtime/actor.ts";
import type { DoorListener, FrontDoorProtocol } from "../messages.ts";

type Args<K extends keyof FrontDoorProtocol> = FrontDoorProtocol[K]["args"];
type OpenReply = FrontDoorProtocol["open"]["reply"];

type ListenersOutbox = Pick<Outbox<FrontDoorProtocol>, "socket" | "reply" | "log" | "workerIndex">;

export class Listeners {
  readonly #out: ListenersOutbox;
  readonly #backlog: number;
  /** Requested listeners by name. */
  readonly #listeners = new Map<string, DoorListener>();
  /** Names of the listeners that are still opening. */
  readonly #awaited = new Set<string>();
  #request: Args<"open"> | undefined;
  #replyTo: ReplyTo<OpenReply> | undefined;
  #hasImage = false;

  constructor(out: ListenersOutbox, backlog: number) {
    this.#out = out;
    this.#backlog = backlog;
  }

  open(request: Args<"open">, replyTo: ReplyTo<OpenReply>): void {
    this.#replyTo = replyTo;
    this.#request = request;
    this.#listenWhenReady();
  }

  /** False before the worker has metadata, and once it drains. */
  isOpen(name: string): boolean {
    return this.#listeners.has(name);
  }

  imageReceived(): void {
    this.#hasImage = true;
    this.#listenWhenReady();
  }

  /**
   * A restarted worker starts with empty metadata. Clients that connected at that point would see
   * no topics, groups or features, and would cache some of that permanently.
   */
  #listenWhenReady(): void {
    if (this.#request === undefined || !this.#hasImage) return;
    const { listeners, shared } = this.#request;
    this.#request = undefined;
    for (const listener of listeners) {
      const { name, host, port, tls } = listener;
      this.#listeners.set(name, listener);
      this.#awaited.add(name);
      const options = { host, port, shared, backlog: this.#backlog, tls };
      this.#out.socket({ do: "listen", listener: name, options });
    }
  }

  opened({ listener }: Args<"listenerOpened">): void {
    this.#awaited.delete(listener);
    if (this.#awaited.size === 0) this.#answer(null);
  }

  failed({ listener: name, fault }: Args<"listenerFailed">): void {
    const reason = fault.ok ? "" : `${fault.fault}: ${fault.detail}`;
    const listener = this.#listeners.get(name);
    if (this.#replyTo === undefined || listener === undefined) {
      return this.#out.log("error", "listener failed: clients can no longer connect to it", {
        listener: name,
        reason,
      });
    }
    this.close();
    this.#answer({ ...listener, reason });
  }

  /** Only worker 0 logs, because every worker reloads the same files. */
  renewed({ listener, outcome }: Args<"listenerRenewed">): void {
    if (this.#out.workerIndex !== 0) return;
    if (outcome.ok) {
      return this.#out.log("info", "new connections use the replaced keys and certificates", {
        listener,
      });
    }
    const event = "replaced keys or certificates cannot be used, and the old ones stay in use";
    this.#out.log("error", event, { listener, reason: outcome.detail });
  }

  close(): void {
    for (const listener of this.#listeners.keys()) this.#out.socket({ do: "unlisten", listener });
    this.#listeners.clear();
    this.#awaited.clear();
  }

  #answer(failed: OpenReply["failed"]): void {
    if (this.#replyTo !== undefined) this.#out.reply(this.#replyTo, { failed });
    this.#replyTo = undefined;
  }
}

// Event listeners of a producer, consumer or admin client. Listeners run in the middle of the
// client's work, so their errors are logged instead of thrown.

import type { ClientLogger } from "./kafka-options.ts";

/** An event passed to a listener. */
export type ClientEvent<Events, Name extends keyof Events> = {
  /** Event name. */
  readonly type: Name;
  /** Event details, which depend on the type. */
  readonly payload: Events[Name];
};

type Listener<Events> = (event: ClientEvent<Events, keyof Events>) => unknown;

/** `Events` maps each event name to its payload. */
export class EventListeners<Events> {
  readonly #names: readonly (keyof Events & string)[];
  readonly #logger: ClientLogger;
  readonly #listeners = new Map<keyof Events, Set<Listener<Events>>>();

  constructor(names: Readonly<Record<string, keyof Events & string>>, logger: ClientLogger) {
    this.#names = Object.values(names);
    this.#logger = logger;
  }

  /** Returns a function that removes the listener. */
  add<Name extends keyof Events & string>(
    name: Name,
    listener: (event: ClientEvent<Events, Name>) => void,
  ): () => void {
    if (!this.#names.includes(name)) {
      throw new TypeError(`unknown event ${name}; valid events: ${this.#names.join(", ")}`);
    }
    if (typeof listener !== "function") {
      throw new TypeError(`on("${name}"): the listener has to be a function`);
    }
    const listeners = this.#listeners.get(name) ?? new Set();
    this.#listeners.set(name, listeners);
    listeners.add(listener as Listener<Events>);
    return () => void listeners.delete(listener as Listener<Events>);
  }

  /** Returns false if the event has no listeners. */
  emit<Name extends keyof Events>(type: Name, payload: Events[Name]): boolean {
    const listeners = this.#listeners.get(type);
    if (listeners === undefined || listeners.size === 0) return false;
    for (const listener of [...listeners]) {
      try {
        const result = listener({ type, payload });
        if (result instanceof Promise)
          result.catch((reason: unknown) => this.#failed(type, reason));
      } catch (reason) {
        this.#failed(type, reason);
      }
    }
    return true;
  }

  #failed(type: keyof Events, reason: unknown): void {
    const why = reason instanceof Error ? (reason.stack ?? reason.message) : String(reason);
    this.#logger.error(`a listener for ${String(type)} failed: ${why}`);
  }
}

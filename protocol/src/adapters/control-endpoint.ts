// Adapts a MessagePort for Comlink. Comlink uses `addEventListener`, whose first event makes Node
// load `MessageEvent` and its whole HTTP client: tens of milliseconds and several MiB per thread.
// Listening with `on` avoids that. Comlink's own Node adapter does the same, but its type
// declarations don't match its module.

import type { MessagePort } from "node:worker_threads";
import type { Endpoint } from "comlink";

type PortEvent = { readonly data: unknown };
type Listener = ((event: PortEvent) => void) | { handleEvent(event: PortEvent): void };

export function controlEndpoint(port: MessagePort): Endpoint {
  const listening = new WeakMap<Listener, (data: unknown) => void>();
  return {
    postMessage: port.postMessage.bind(port),
    addEventListener: (type: string, listener: Listener) => {
      const forward = (data: unknown): void =>
        typeof listener === "function" ? listener({ data }) : listener.handleEvent({ data });
      listening.set(listener, forward);
      port.on(type, forward);
    },
    removeEventListener: (type: string, listener: Listener) => {
      const forward = listening.get(listener);
      if (forward !== undefined) port.off(type, forward);
    },
    start: () => port.start(),
  } as Endpoint;
}

// A test actor that sends messages to other nodes on request, and records the events that it
// receives.

import type { Outbox, PeerCommand, Protocol } from "../../src/runtime/actor.ts";
import type { AnyKind } from "../../src/runtime/cell.ts";

/** Client port of the first worker. The other workers use the following ports. */
export const CLIENT_PORT = 9200;
/** Client port shared by all workers of a node, if the machine supports that. */
export const SHARED_PORT = 9199;

/** An event that the actor received. */
export type PeerEvent = {
  readonly event: string;
  readonly nodeId?: number;
  readonly workerIndex?: number;
  readonly message?: unknown;
  readonly detail?: string;
};

/** Creates the actor, which also accepts client connections. */
export function talkerOn(host: string, workerIndex: number) {
  const heard: PeerEvent[] = [];
  /** Set `isFull` to reject clients. */
  const talker = { isFull: false };
  const note = (event: string) => (args: object) => void heard.push({ event, ...args });
  const kind = {
    kind: "talker",
    create: (_: unknown, out: Pick<Outbox<Protocol>, "peer" | "socket">) => {
      const options = { host, port: CLIENT_PORT + workerIndex, shared: false };
      out.socket({ do: "listen", listener: "clients", options });
      const shared = { host, port: SHARED_PORT, shared: true };
      out.socket({ do: "listen", listener: "shared", options: shared });
      return {
        onPeersListening: note("listening"),
        onPeersFailed: note("failed"),
        onPeerOpened: note("opened"),
        onPeerMessage: note("message"),
        onPeerClosed: note("closed"),
        onBulkOpened: note("bulk opened"),
        onBulkMessage: note("bulk message"),
        onBulkFull: note("bulk full"),
        onBulkDrained: note("bulk drained"),
        onBulkClosed: note("bulk closed"),
        onListenerOpened: () => {},
        onListenerFailed: () => {},
        onConnectionOpened: ({ connectionId }: { connectionId: number }) => {
          note("client opened")({});
          if (talker.isFull) out.socket({ do: "destroy", connectionId });
        },
        onBytesReceived: note("client said"),
        onConnectionClosed: note("client closed"),
        onDo: (command: PeerCommand) => out.peer(command),
      };
    },
    placeOn: () => workerIndex,
    mailbox: { messagesMax: 10_000, bytesMax: 1_000_000_000 },
  } as unknown as AnyKind;
  return Object.assign(talker, { kind, heard });
}

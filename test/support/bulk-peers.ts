// Adapts a worker's bulk lane to the Peers port, so that one contract suite covers every lane.

import type { BulkPorts } from "../../src/runtime/peers/bulk-stream.ts";
import { acceptBulk, dialBulk } from "../../src/runtime/peers/bulk-stream.ts";
import { ConnectionSniffer } from "../../src/runtime/connections.ts";
import type {
  ConnectionEvents,
  PeerDialEvents,
  Peers,
  PeersOptions,
  SocketAddress,
} from "../../src/runtime/ports.ts";

export type AnyPeers = Pick<Peers, "listen"> & {
  connect(
    to: SocketAddress,
    lane: "control" | "snapshot" | "bulk",
    options: PeersOptions,
    events: PeerDialEvents,
  ): void;
};

const self = { runOf: (nodeId: number): string => `run of ${nodeId}`, isWorker: () => true };
const nothing = new Uint8Array(0);
const client: ConnectionEvents = { bytes: () => {}, drained: () => {}, closed: () => {} };

/** `dialled` is the id of the node to connect to. */
export function bulkPeers(ports: BulkPorts, dialled: number): AnyPeers {
  return {
    listen: (address, options, events) =>
      ports.sockets.listen(
        { ...address, shared: false, nodeTls: ports.sockets.nodeTls },
        {
          listening: events.listening,
          failed: events.failed,
          connection(connection) {
            const nodeCame = (rest: Uint8Array): ConnectionEvents =>
              acceptBulk(ports, connection, rest, { ...options, ...self }, events.accepted);
            const isNode = connection.certifiedNode !== undefined;
            return isNode ? nodeCame(nothing) : new ConnectionSniffer(connection, client, nodeCame);
          },
        },
      ),
    connect: (to, _, options, events) =>
      dialBulk(ports, { nodeId: dialled, workerIndex: 0 }, to, { ...options, ...self }, events),
  };
}

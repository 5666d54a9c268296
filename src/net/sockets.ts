// The real Sockets port: TCP listeners, plus the dialer that the node shares with the clients.

import { subjectOf } from "../base/distinguished-name.ts";
import { nodeIdIn } from "../../protocol/src/base/node-certificate.ts";
import type { Listener, ListenerEvents, NodeSockets } from "../runtime/ports.ts";
import { holdAddress, machineName } from "./addresses.ts";
import type { TcpListenOptions } from "./tcp-listener.ts";
import { TcpListener } from "./tcp-listener.ts";
import { plainAddress, TcpConnection, tcpDialer } from "../../protocol/src/adapters/tcp.ts";

const NAMES_NO_NODE = "the node's certificate does not name a node";

function listen(options: TcpListenOptions, events: ListenerEvents): Listener {
  const present = (connection: TcpConnection): void =>
    connection.attach(events.connection(connection));
  const listener = new TcpListener(options, {
    ...events,
    accepted(socket, certificate, gate) {
      const certifiedName = certificate === null ? null : subjectOf(certificate);
      present(new TcpConnection(socket, { certifiedName }, gate));
    },
    nodeAccepted(socket, certificate) {
      const certifiedNode = certificate === null ? null : nodeIdIn(certificate);
      if (certifiedNode !== null) return present(new TcpConnection(socket, { certifiedNode }));
      const { remoteAddress = "", remotePort = 0 } = socket;
      events.refused?.({ host: plainAddress(remoteAddress), port: remotePort }, NAMES_NO_NODE);
      socket.destroy();
    },
  });
  void listener.open();
  return listener;
}

export const tcpSockets: NodeSockets = { ...tcpDialer, listen, hold: holdAddress, machineName };

/** Like `tcpSockets`, but listeners and their connections don't keep the process alive. */
export const backgroundSockets: NodeSockets = {
  ...tcpSockets,
  listen: (options, events) => listen({ ...options, isBackground: true }, events),
};

// Echo server for the round-trip benchmark. Decodes each peer message as a node would, encodes it
// again, and sends it back.

import { grpcPeers } from "../../src/net/peers.ts";
import { decodePeerMessage, encodePeerMessage } from "../../src/runtime/peers/message-codec.ts";
import { echoOptions } from "./round-trips.ts";

const address = { host: "127.0.0.1", port: 0 };
grpcPeers(null).listen(address, echoOptions(2), {
  listening: ({ port }) => process.stdout.write(`${port}\n`),
  failed: (fault) => {
    throw new Error(JSON.stringify(fault));
  },
  accepted: (_, stream) => ({
    message: (bytes) => {
      const decoded = decodePeerMessage(bytes);
      if (!decoded.ok) throw new Error(decoded.detail);
      stream.send(encodePeerMessage(decoded.value));
    },
    drained: () => {},
    closed: () => process.exit(0),
  }),
});

// Finds out whether another node can be reached, before a stream to it is opened. A first packet that is lost the
// system sends again after 1, 3, 7 seconds and so on: a node that was cut off for a minute would be found half a
// minute late. So a new connection is tried beside those that have had no answer yet.

import { connect } from "node:net";
import type { Socket } from "node:net";
import { bootstrapAddress } from "../../protocol/src/base/bootstrap-address.ts";
import {
  clearInterval,
  clearTimeout,
  setInterval,
  setTimeout,
} from "../../protocol/src/base/timers.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type { SocketAddress } from "../runtime/ports.ts";
import { socketFault } from "../../protocol/src/adapters/fault-codes.ts";

const NEXT_TRY_MS = 500;
/** Above the way to any node and back; who has not answered by then has not heard. */
const TRY_WITHIN_MS = 3_000;
const KNOCK_WITHIN_MS = 10_000;

/** Heard once: somebody listens there, or why not. */
export function knock(to: SocketAddress, done: (outcome: Outcome<null>) => void): void {
  const tries = new Set<Socket>();
  const settle = (outcome: Outcome<null>): void => {
    clearInterval(again);
    clearTimeout(tooLate);
    for (const socket of tries) socket.destroy();
    tries.clear();
    done(outcome);
  };
  const tryOnce = (): void => {
    const socket = connect({ host: to.host, port: to.port });
    tries.add(socket);
    socket.setTimeout(TRY_WITHIN_MS, () => {
      tries.delete(socket);
      socket.destroy();
    });
    // Whoever refuses is there; those that have not been answered would hear the same.
    socket.on("error", (error) => tries.has(socket) && settle(socketFault(error)));
    socket.once("connect", () => tries.has(socket) && settle(success(null)));
  };
  const again = setInterval(tryOnce, NEXT_TRY_MS);
  const tooLate = setTimeout(
    () => settle(failure("timeout", `${bootstrapAddress(to)} does not answer`)),
    KNOCK_WITHIN_MS,
  );
  tryOnce();
}

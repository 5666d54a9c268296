// Checks that a node is reachable before opening a stream. The OS resends a lost SYN after 1, 3, 7
// seconds and so on, so a node that was unreachable for a minute would be noticed half a minute
// late. The probe therefore keeps starting new attempts alongside the pending ones.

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
import { socketFault } from "../../protocol/src/adapters/socket-fault.ts";

const NEXT_TRY_MS = 500;
/** Longer than any round trip, so an attempt without a reply by then was lost. */
const TRY_WITHIN_MS = 3_000;
const PROBE_WITHIN_MS = 10_000;

/** Calls `done` once, with success if something is listening. */
export function probe(to: SocketAddress, done: (outcome: Outcome<null>) => void): void {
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
    // An error is a definite answer, and the other attempts would get the same.
    socket.on("error", (error) => tries.has(socket) && settle(socketFault(error)));
    socket.once("connect", () => tries.has(socket) && settle(success(null)));
  };
  const again = setInterval(tryOnce, NEXT_TRY_MS);
  const tooLate = setTimeout(
    () => settle(failure("timeout", `${bootstrapAddress(to)} does not answer`)),
    PROBE_WITHIN_MS,
  );
  tryOnce();
}

// Closes the connections of clients that stop sending or reading in the middle of a request.

import type { IncomingMessage, ServerResponse } from "node:http";
import { clearTimeout, setTimeout } from "../../../protocol/src/base/timers.ts";

/** Time for which the rest of a rejected upload is discarded. */
const DISCARD_MS = 5_000;

export function closeOnStall(
  request: IncomingMessage,
  response: ServerResponse,
  stallMs: number,
): void {
  // With this listener, Node leaves a quiet socket open while the server is the one that's slow.
  response.setTimeout(stallMs, () => {
    if (!request.complete || response.writableLength > 0) response.destroy();
  });
  // Closing at once would reset the connection, and the client might never see the response.
  response.once("finish", () => {
    if (request.complete || request.destroyed) return;
    const deadline = setTimeout(() => request.destroy(), DISCARD_MS).unref();
    request.once("end", () => clearTimeout(deadline)).resume();
  });
}

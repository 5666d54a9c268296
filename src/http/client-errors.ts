// Responds to requests that can't be parsed. Node's own 431 has no body, and closes the socket with
// input unread, so the client often sees a reset instead of the status.

import type { ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { setTimeout } from "../../protocol/src/base/timers.ts";

/** Time for which the rest of an oversized request is discarded. */
const DISCARD_MS = 1_000;

/** The other statuses are the ones that Node sends without this listener. */
const statuses: Readonly<Record<string, string>> = {
  HPE_CHUNK_EXTENSIONS_OVERFLOW: "413 Payload Too Large",
  ERR_HTTP_REQUEST_TIMEOUT: "408 Request Timeout",
};

const body = JSON.stringify({ error_code: 431, message: "the URL and the headers are too long" });
const tooLong = [
  "HTTP/1.1 431 Request Header Fields Too Large",
  "Connection: close",
  "Content-Type: application/json",
  `Content-Length: ${body.length}`,
  "",
  body,
].join("\r\n");

/** A listener for a server's `clientError` event. */
export function onClientError(
  { code = "" }: NodeJS.ErrnoException,
  socket: Duplex & { _httpMessage?: ServerResponse | null },
): void {
  const isTooLong = code === "HPE_HEADER_OVERFLOW";
  // The event repeats for each further chunk.
  if (isTooLong && socket.writableEnded) return;
  const mayRespond = socket.writable && socket._httpMessage?.headersSent !== true;
  if (isTooLong && mayRespond) {
    socket.end(tooLong);
    setTimeout(() => socket.destroy(), DISCARD_MS).unref();
    return;
  }
  const status = statuses[code] ?? "400 Bad Request";
  if (mayRespond) socket.write(`HTTP/1.1 ${status}\r\nConnection: close\r\n\r\n`);
  socket.destroy();
}

// Writes a streamed response as fast as its client reads it.

import { once } from "node:events";
import type { OutgoingHttpHeaders, ServerResponse } from "node:http";
import type { FastifyReply } from "fastify";
import { clearInterval, setInterval } from "../../../protocol/src/base/timers.ts";
import type { ApiError } from "../errors.ts";
import type { StreamedResponse } from "../route.ts";

type StreamOptions = {
  /** Aborts when the client disconnects or loses its login. */
  readonly signal: AbortSignal;
  readonly heartbeatMs: number;
  readonly explain: (error: unknown) => ApiError;
};

/** Rejects only if nothing has been sent, so that the error can be a normal response. */
export async function sendStream(
  reply: FastifyReply,
  { headers, chunks }: StreamedResponse,
  { signal, heartbeatMs, explain }: StreamOptions,
): Promise<void> {
  const response = reply.raw;
  const isEvents = headers["content-type"] === "text/event-stream";
  const begin = (): ServerResponse => {
    if (response.headersSent) return response;
    const all = { ...reply.hijack().getHeaders(), ...headers } as OutgoingHttpHeaders;
    return response.writeHead(reply.statusCode, all);
  };
  const copy = async (): Promise<void> => {
    for await (const chunk of chunks) {
      if (signal.aborted || reply.request.method === "HEAD") return;
      if (!begin().write(chunk)) await once(response, "drain", { signal });
    }
  };
  const ping = (): unknown => response.writableLength > 0 || begin().write(": ping\n\n");
  const heartbeat = isEvents ? setInterval(ping, heartbeatMs) : undefined;
  try {
    await Promise.race([copy(), signal.aborted || once(signal, "abort")]);
    signal.throwIfAborted();
    begin().end();
  } catch (thrown) {
    const error: unknown = signal.aborted ? signal.reason : thrown;
    if (!response.headersSent) throw error;
    const { body } = explain(error);
    if (isEvents) response.end(`event: error\ndata: ${JSON.stringify(body)}\n\n`);
    // Without the final chunk, the client can tell that the response is incomplete.
    else response.socket?.destroySoon();
  } finally {
    clearInterval(heartbeat);
  }
}

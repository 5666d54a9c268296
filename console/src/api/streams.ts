// Reads streamed responses: server-sent events, and JSON lines. Unlike `EventSource`, these readers
// report error responses, and can resume with other parameters.

import type { ApiFailure, OperationId, ParametersOf, ResponseOf } from "./client.ts";
import { asFailure, failureFrom, request } from "./client.ts";
import type { Error as ErrorBody } from "./operations.ts";

const RECONNECT_MS = 2_000;

/** Yields the complete lines of each chunk that arrives. */
export async function* linesOf(response: Response): AsyncGenerator<readonly string[]> {
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  try {
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      const lines = read.value.split("\n");
      lines[0] = rest + lines[0]!;
      rest = lines.pop()!;
      if (lines.length > 0) yield lines;
    }
  } catch (error) {
    throw asFailure(error);
  } finally {
    reader.cancel().catch(() => {});
  }
  if (rest !== "") yield [rest];
}

/** Yields an operation's events until the server ends the stream. Rejects with an `ApiFailure`. */
export async function* readEvents<Id extends OperationId>(
  id: Id,
  parameters: ParametersOf<Id>,
  signal: AbortSignal,
): AsyncGenerator<ResponseOf<Id>> {
  const response = await request(id, parameters, { accept: "text/event-stream", signal });
  let isError = false;
  for await (const lines of linesOf(response)) {
    for (const line of lines) {
      isError ||= line === "event: error";
      if (!line.startsWith("data:")) continue;
      const data: unknown = JSON.parse(line.slice("data:".length));
      if (isError) throw failureFrom(data as ErrorBody);
      yield data as ResponseOf<Id>;
    }
  }
}

export type Follower<Id extends OperationId> = {
  /** Called for each connection, so it can resume after the last event. */
  readonly parameters: () => ParametersOf<Id>;
  readonly onEvent: (event: ResponseOf<Id>) => void;
  readonly onFailure?: (failure: ApiFailure) => void;
  readonly signal: AbortSignal;
};

/** Reads events and reconnects, until `signal` aborts or a failure isn't temporary. */
export async function followEvents<Id extends OperationId>(
  id: Id,
  { parameters, onEvent, onFailure, signal }: Follower<Id>,
): Promise<void> {
  while (!signal.aborted) {
    try {
      for await (const event of readEvents(id, parameters(), signal)) onEvent(event);
    } catch (error) {
      if (signal.aborted) return;
      const failure = asFailure(error);
      onFailure?.(failure);
      if (!failure.isTemporary) return;
    }
    await new Promise((resolve) => setTimeout(resolve, RECONNECT_MS));
  }
}

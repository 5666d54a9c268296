// What a handler answers instead of a response, where its client gets no bytes back.

/** The request asked for none, or its connection ends. */
export type Unanswered =
  | { readonly unanswered: "nothing" }
  | { readonly unanswered: "close"; readonly reason: string };

export const nothing: Unanswered = { unanswered: "nothing" };

export function closeConnection(reason: string): Unanswered {
  return { unanswered: "close", reason };
}

export function isUnanswered(response: unknown): response is Unanswered {
  return typeof response === "object" && response !== null && "unanswered" in response;
}

/** Clients keep asking the node that answers, however old its metadata is. They turn to another when the connection closes. */
export const askAnotherNode = closeConnection("a disk keeps this node from following the metadata");

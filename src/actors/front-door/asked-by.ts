// Who asks for a change, in the words in which the history tells it.

import { textOf } from "../../security/principal.ts";
import type { RequestContext } from "./request-context.ts";

const CLIENT_ID_MAX = 100;

export function askedBy({ principal, clientId, clientAddress }: RequestContext): string {
  const client = clientId ? `, client ${clientId.slice(0, CLIENT_ID_MAX)}` : "";
  return `${textOf(principal)}${client}, from ${clientAddress}`;
}

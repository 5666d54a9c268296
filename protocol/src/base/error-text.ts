// What an error says. Of a host that has several addresses, as `localhost` has on most machines, Node.js tells what has become
// of each, and nothing of the whole.

import { bootstrapAddress } from "./bootstrap-address.ts";

type Fields = Partial<AggregateError> & { readonly address?: unknown; readonly port?: unknown };

export function errorText(error: unknown): string {
  // Those of Node.js itself are no `Error` to programs that a test runner has put into a world of their own.
  const { message, errors = [], address, port } = Object(error) as Fields;
  if (typeof message !== "string") return String(error);
  if (message === "" && errors.length > 0) return errors.map(errorText).join(", ");
  if (typeof address !== "string" || typeof port !== "number") return message;
  // Node.js writes IPv6 addresses without brackets.
  return message.replace(`${address}:${port}`, bootstrapAddress({ host: address, port }));
}

// Extracts a readable message from an error. When a host has several addresses, as `localhost`
// usually does, Node.js throws an `AggregateError` whose own message is empty.

import { bootstrapAddress } from "./bootstrap-address.ts";

type Fields = Partial<AggregateError> & { readonly address?: unknown; readonly port?: unknown };

export function errorText(error: unknown): string {
  // Node's own errors fail `instanceof Error` inside a test runner's sandbox.
  const { message, errors = [], address, port } = Object(error) as Fields;
  if (typeof message !== "string") return String(error);
  if (message === "" && errors.length > 0) return errors.map(errorText).join(", ");
  if (typeof address !== "string" || typeof port !== "number") return message;
  // Node.js writes IPv6 addresses without brackets.
  return message.replace(`${address}:${port}`, bootstrapAddress({ host: address, port }));
}

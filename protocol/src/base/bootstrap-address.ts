// The `host:port` notation that clients use for brokers.

type Address = { readonly host: string; readonly port: number };

/** Returns `host:port`, or `[host]:port` for an IPv6 address. */
export function bootstrapAddress({ host, port }: Address): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Returns a hint to append to an error message if `text` has an IPv6 address without brackets. */
export function bracketsAdvice(text: string): string {
  const isBare = !text.includes("[") && /:[\da-f]*:[\da-f]*[:.%]/i.test(text);
  return isBare ? "; put an IPv6 address in brackets, as in [::1]:9092" : "";
}

/** Strips the brackets from `[::1]` or from a range such as `[fd00::]/64`. */
export function withoutBrackets(host: string): string {
  return host.replace(/^\[(.*)\]/, "$1");
}

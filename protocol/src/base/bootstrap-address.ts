// An address as clients are given it.

type Address = { readonly host: string; readonly port: number };

/** `host:port`, and `[host]:port` where the host has colons of its own. */
export function bootstrapAddress({ host, port }: Address): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/** The end of an error message about `text`, if it has an IPv6 address without brackets. */
export function bracketsAdvice(text: string): string {
  const isBare = !text.includes("[") && /:[\da-f]*:[\da-f]*[:.%]/i.test(text);
  return isBare ? "; put an IPv6 address in brackets, as in [::1]:9092" : "";
}

/** A host that stands alone may be typed as it is in an address: `[::1]`, or the range `[fd00::]/64`. */
export function withoutBrackets(host: string): string {
  return host.replace(/^\[(.*)\]/, "$1");
}

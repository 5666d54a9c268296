// Who asks: the principal of a connection, as Kafka's ACLs name it.

export type Principal = {
  /** "User" for all that Kafka knows by itself. */
  readonly type: string;
  readonly name: string;
  /** Logged in by a delegation token of theirs, with which no more tokens can be had. */
  readonly isByToken?: true;
};

/** Whoever has not logged in. */
export const ANONYMOUS: Principal = { type: "User", name: "ANONYMOUS" };

/** As ACLs and settings name it: `User:alice`. */
export function textOf({ type, name }: Principal): string {
  return `${type}:${name}`;
}

export function principalIn(text: string): Principal {
  const colon = text.indexOf(":");
  return { type: text.slice(0, colon), name: text.slice(colon + 1) };
}

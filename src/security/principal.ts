// The identity of a connection, as Kafka's ACLs name it.

export type Principal = {
  /** "User" for all of Kafka's built-in principals. */
  readonly type: string;
  readonly name: string;
  /** Set if the client logged in with a delegation token. It then can't make token requests. */
  readonly isByToken?: true;
};

/** The principal of unauthenticated clients. */
export const ANONYMOUS: Principal = { type: "User", name: "ANONYMOUS" };

/** The form used in ACLs and settings: `User:alice`. */
export function textOf({ type, name }: Principal): string {
  return `${type}:${name}`;
}

export function principalIn(text: string): Principal {
  const colon = text.indexOf(":");
  return { type: text.slice(0, colon), name: text.slice(colon + 1) };
}

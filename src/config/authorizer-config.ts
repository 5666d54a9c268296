// Authorizer settings. The only authorizer is a built-in equivalent of Kafka's
// `StandardAuthorizer`, which has its own keys in addition to `authorizer.class.name`.

import type { Properties } from "./sources.ts";

export type AuthorizerSettings = {
  /** Principals that may do everything, such as `User:admin`. */
  readonly superUsers: readonly string[];
  readonly allowEveryoneIfNoAclFound: boolean;
};

export const STANDARD_AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

const SUPER_USERS = "super.users";
const ALLOW_EVERYONE = "allow.everyone.if.no.acl.found";
const ownKeys: readonly string[] = [SUPER_USERS, ALLOW_EVERYONE];

export function isAuthorizerKey(key: string): boolean {
  return ownKeys.includes(key);
}

function isChosen(properties: Properties): boolean {
  return properties["authorizer.class.name"]?.trim() === STANDARD_AUTHORIZER;
}

/** Returns null if no authorizer is configured, so all requests are allowed. */
export function authorizerSettings(properties: Properties): AuthorizerSettings | null {
  if (!isChosen(properties)) return null;
  return {
    superUsers: superUsersOf(properties),
    // As in Java, anything other than "true" is false.
    allowEveryoneIfNoAclFound: properties[ALLOW_EVERYONE]?.trim().toLowerCase() === "true",
  };
}

function superUsersOf(properties: Properties): readonly string[] {
  const users = (properties[SUPER_USERS] ?? "").split(";").map((user) => user.trim());
  return users.filter((user) => user !== "");
}

export function authorizerNotes(properties: Properties): {
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
} {
  if (!isChosen(properties)) {
    const idle = ownKeys.filter((key) => properties[key] !== undefined);
    const why = `all requests are allowed without authorizer.class.name=${STANDARD_AUTHORIZER}`;
    return { problems: [], warnings: idle.map((key) => `${key} has no effect: ${why}`) };
  }
  const wrong = superUsersOf(properties).filter((user) => !user.includes(":"));
  return {
    problems: wrong.map(
      (user) => `Invalid value ${user} for configuration ${SUPER_USERS}: write it as User:${user}`,
    ),
    warnings: [],
  };
}

// Says what a list leaves out, and why.

import Type from "typebox";
import type { Static } from "typebox";
import type { AclEntry } from "../../../clients/node/src/index.ts";
import {
  AclPermissionTypes,
  AclResourceTypes,
  ClientError,
} from "../../../clients/node/src/index.ts";
import { monotonicMs } from "../../../protocol/src/base/timers.ts";
import type { Caller } from "../caller.ts";
import { isDenial } from "../errors.ts";
import { oneOf } from "../schemas.ts";
import type { Known } from "./facts.ts";

const subjects = {
  topics: { name: "topics", needs: "DESCRIBE on them" },
  groups: { name: "groups", needs: "DESCRIBE on them or on the cluster" },
  offsets: { name: "record counts", needs: "DESCRIBE on the topic" },
  sizes: { name: "sizes", needs: "DESCRIBE on the cluster" },
  lags: { name: "members and lag", needs: "DESCRIBE on the group" },
  producers: { name: "producers", needs: "READ on the topic" },
  users: { name: "users", needs: "DESCRIBE on the cluster" },
  transactions: { name: "transactional ids", needs: "DESCRIBE on them" },
} as const;

export type Subject = keyof typeof subjects;

const Notice = Type.Object(
  {
    about: oneOf(Object.keys(subjects) as Subject[]),
    reason: oneOf(["denied", "unavailable", "loading"]),
    message: Type.String(),
  },
  { title: "ListNotice" },
);
export type Notice = Static<typeof Notice>;

export const Notices = Type.Array(Notice, { description: "Missing data, with the reason." });

/** Returns a notice if some of the facts are missing. */
export function noticesOf(
  about: Subject,
  { error, asOfMs }: Partial<Pick<Known<unknown>, "error" | "asOfMs">>,
): Notice[] {
  const { name, needs } = subjects[about];
  if (isDenial(error)) {
    return [{ about, reason: "denied", message: `To see ${name}, you need ${needs}.` }];
  }
  if (error) {
    const message = `Some ${name} are missing (${error.message}).`;
    return [{ about, reason: "unavailable", message }];
  }
  return asOfMs === null ? [{ about, reason: "loading", message: `Still loading ${name}.` }] : [];
}

/** Nothing is created under this name. The error for it shows whether the caller may see any topic. */
const UNUSED_TOPIC = "gofka-permission-check";
/** A denied check adds a line to the audit log, so it's repeated rarely. */
const CHECK_EVERY_MS = 5 * 60_000;

type Limits = { readonly topics: boolean; readonly groups: boolean };

/**
 * Kafka omits the topics and groups that a user may not describe, and doesn't say whether there are
 * any. This class finds out whether the caller's permissions could hide some.
 */
export class Visibility {
  readonly #caller: Caller;
  #checked: { readonly atMs: number; readonly limits: Promise<Limits> } | undefined;

  constructor(caller: Caller) {
    this.#caller = caller;
  }

  async noticesOf(about: keyof Limits): Promise<Notice[]> {
    if (this.#checked === undefined || monotonicMs() - this.#checked.atMs > CHECK_EVERY_MS) {
      this.#checked = { atMs: monotonicMs(), limits: this.#check() };
      this.#checked.limits.catch(() => (this.#checked = undefined));
    }
    if (!(await this.#checked.limits)[about]) return [];
    const message = `You see only the ${about} on which you have DESCRIBE. The cluster doesn't reveal whether there are others.`;
    return [{ about, reason: "denied", message }];
  }

  close(): void {}

  async #check(): Promise<Limits> {
    const { admin, principal } = this.#caller;
    let denials: readonly AclEntry[];
    try {
      denials = await admin.describeAcls({
        resourceType: AclResourceTypes.TOPIC,
        permissionType: AclPermissionTypes.DENY,
      });
    } catch (error) {
      if (isDenial(error)) return { topics: true, groups: true };
      // The cluster has no authorizer, or doesn't support ACLs.
      const isOpen =
        error instanceof ClientError && /^(?:SECURITY_DISABLED|refused)$/.test(error.code);
      if (isOpen) return { topics: false, groups: false };
      throw error;
    }
    // Reading ACLs takes DESCRIBE on the cluster, which also lists all groups.
    const [unused] = await admin.describeTopics([UNUSED_TOPIC]);
    const isNamed = denials.some(
      (acl) => principal === null || acl.principal === principal || acl.principal === "User:*",
    );
    return { topics: isNamed || isDenial(unused?.error), groups: false };
  }
}

// Random ACLs and queries, in a line format that both Kafka's authorizer and ours can run. The sets
// of names, users and addresses are small so that ACLs overlap.
//
//   settings  super users  allow.everyone.if.no.acl.found
//   acl       resource type  name  pattern type  principal  host  operation  permission      (codes)
//   one       user  address  operation  resource type  name  [verdict]
//   any       user  address  operation  resource type  [verdict]

import { Prng } from "../../src/base/prng.ts";
import type { Acl } from "../../src/security/acl.ts";
import { textOf } from "../../src/security/acl.ts";
import type { Requester, ResourceType } from "../../src/security/authorizer.ts";
import { Operation } from "../../src/security/authorizer.ts";
import { StandardAuthorizer } from "../../src/security/standard-authorizer.ts";

const names = ["a", "ab", "abc", "b", "ba", "*", "hardcode", "hard"];
const users = ["alice", "bob", "root", "*"];
const addresses = ["10.0.0.1", "10.0.0.2", "0:0:0:0:0:0:0:1"];
const types = ["TOPIC", "GROUP", "CLUSTER", "TRANSACTIONAL_ID"] as const;
const operations = Object.keys(Operation) as Operation[];

export class Cases {
  readonly #random: Prng;

  constructor(seed: number) {
    this.#random = new Prng(seed);
  }

  #one<T>(values: readonly T[]): T {
    return values[this.#random.below(values.length)]!;
  }

  acl(): Acl {
    return {
      resourceType: this.#one([2, 2, 2, 3]),
      resourceName: this.#one(names),
      patternType: this.#one([3, 4]),
      principal: `User:${this.#one(users)}`,
      host: this.#one(["*", "*", ...addresses]),
      operation: this.#one([2, 3, 4, 4, 5, 6, 7, 8, 8, 9, 10, 11, 12]),
      permissionType: this.#one([2, 3, 3]),
    };
  }

  question(): readonly string[] {
    const user = this.#one(users.slice(0, 3));
    const type = this.#one(["TOPIC", "TOPIC", ...types]);
    const asked = [user, this.#one(addresses), this.#one(operations), type];
    return ["one", ...asked, this.#one([...names, "abcd", "c"])];
  }

  /** Kafka only makes this kind of query for WRITE on topics. */
  anyQuestion(): readonly string[] {
    return ["any", this.#one(users.slice(0, 3)), this.#one(addresses), "WRITE", "TOPIC"];
  }

  *lines(scenarios: number): Generator<readonly string[]> {
    for (let index = 0; index < scenarios; index++) {
      yield ["settings", this.#one(["", "User:root"]), this.#one(["true", "false", "false"])];
      const acls = Array.from({ length: this.#random.below(12) }, () => this.acl());
      // Kafka's authorizer throws on a duplicate ACL.
      yield* new Map(acls.map((acl) => [textOf(acl), aclLine(acl)])).values();
      for (let count = 0; count < 25; count++) yield this.question();
      for (let count = 0; count < 5; count++) yield this.anyQuestion();
    }
  }
}

function aclLine(acl: Acl): readonly string[] {
  const { resourceType, resourceName, patternType, operation, permissionType } = acl;
  const fields = [resourceType, resourceName, patternType, acl.principal, acl.host];
  return ["acl", ...fields, operation, permissionType].map(String);
}

function aclOf([
  type,
  resourceName,
  patternType,
  principal,
  host,
  ...rest
]: readonly string[]): Acl {
  const [operation, permissionType] = rest.map(Number);
  return {
    resourceType: Number(type),
    resourceName: resourceName!,
    patternType: Number(patternType),
    principal: principal!,
    host: host!,
    operation: operation!,
    permissionType: permissionType!,
  };
}

export function requesterOf(name: string, clientAddress: string): Requester {
  return { principal: { type: "User", name }, clientAddress };
}

/** Yields our verdict for each query, along with the recorded one. */
export function* verdicts(lines: Iterable<string>): Generator<{
  readonly line: string;
  readonly ours: string;
  readonly kafkas: string | undefined;
}> {
  let authorizer = new StandardAuthorizer({ superUsers: [], allowEveryoneIfNoAclFound: false });
  for (const line of lines) {
    const [kind, ...fields] = line.split("\t");
    if (kind === "settings") {
      const superUsers = fields[0] === "" ? [] : [fields[0]!];
      authorizer = new StandardAuthorizer({
        superUsers,
        allowEveryoneIfNoAclFound: fields[1] === "true",
      });
    } else if (kind === "acl") authorizer.add(aclOf(fields));
    else {
      const [user, address, operation, type, ...rest] = fields;
      const requester = requesterOf(user!, address!);
      const asked = [requester, operation as Operation] as const;
      const resourceType = type as ResourceType;
      const isAllowed =
        kind === "any"
          ? authorizer.allowsOnAny(...asked, resourceType)
          : authorizer.allows(...asked, { type: resourceType, name: rest[0]! });
      yield { line, ours: isAllowed ? "ALLOWED" : "DENIED", kafkas: rest.at(-1) };
    }
  }
}

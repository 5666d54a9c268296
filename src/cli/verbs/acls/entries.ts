// Converts between ACLs and their command-line form: `--allow User:alice --operation read --topic
// orders`.

import { isIP } from "node:net";
import { withoutBrackets } from "../../../../protocol/src/base/bootstrap-address.ts";
import type { AclEntry, AclFilter } from "../../../../clients/node/src/admin/acls.ts";
import {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ResourcePatternTypes,
} from "../../../../clients/node/src/admin/acls.ts";
import { usageError } from "../../frame/errors.ts";
import type { Args } from "../../frame/given.ts";
import type { Fields, Options } from "../../frame/verb.ts";

/** Fixed resource name of the cluster in ACLs. */
const CLUSTER = "kafka-cluster";

function wordsOf(codes: Readonly<Record<string, number>>): readonly string[] {
  const skipped = new Set(["UNKNOWN", "ANY"]);
  return Object.keys(codes)
    .filter((name) => !skipped.has(name))
    .map((name) => name.toLowerCase().replaceAll("_", "-"));
}

function nameOf(codes: Readonly<Record<string, number>>, code: number): string {
  const name = Object.keys(codes).find((each) => codes[each] === code);
  return name?.toLowerCase().replaceAll("_", "-") ?? String(code);
}

export const resourceOptions = {
  "--topic": {
    description: "topic resource; * means all topics",
    value: "NAME",
    isMany: true,
    names: "topics",
  },
  "--group": {
    description: "group resource; * means all groups",
    value: "NAME",
    isMany: true,
    names: "groups",
  },
  "--transactional-id": { description: "transactional ID resource", value: "NAME", isMany: true },
  "--user": {
    description: "user resource, for managing that user's delegation tokens",
    value: "NAME",
    isMany: true,
  },
  "--token": { description: "delegation token resource", value: "ID", isMany: true },
  "--cluster": { description: "the cluster resource" },
  "--prefixed": { description: "treat resource names as prefixes; * still means all" },
  "--operation": {
    description: "operation",
    value: "NAME",
    among: wordsOf(AclOperationTypes),
    isMany: true,
  },
  "--host": { description: "client IP address (default: any)", value: "ADDRESS" },
} as const satisfies Options;

export const aclFields = {
  principal: "principal, such as User:alice",
  permission: "allow or deny",
  operation: "operation that is allowed or denied",
  resource: "topic, group, cluster, transactional-id, user or delegation-token",
  name: "resource name; * means all",
  pattern: "literal or prefixed",
  host: "client address; * means any",
} as const satisfies Fields;

export function aclRow(acl: AclEntry) {
  return {
    principal: acl.principal,
    permission: nameOf(AclPermissionTypes, acl.permissionType),
    operation: nameOf(AclOperationTypes, acl.operation),
    resource: nameOf(AclResourceTypes, acl.resourceType),
    name: acl.resourceName,
    pattern: nameOf(ResourcePatternTypes, acl.resourcePatternType),
    host: acl.host,
  };
}

export function sentenceOf(acl: AclEntry): string {
  const { principal, permission, operation, resource, name, pattern, host } = aclRow(acl);
  const where = pattern === "prefixed" ? `${resource} ${name}...` : `${resource} ${name}`;
  return `${permission} ${principal} ${operation} on ${where}${host === "*" ? "" : ` from ${host}`}`;
}

type Resource = { readonly resourceType: number; readonly resourceName: string };

const typeOfOption = {
  "--topic": AclResourceTypes.TOPIC,
  "--group": AclResourceTypes.GROUP,
  "--transactional-id": AclResourceTypes.TRANSACTIONAL_ID,
  "--user": AclResourceTypes.USER,
  "--token": AclResourceTypes.DELEGATION_TOKEN,
} as const;

function resourcesIn(args: Args): readonly Resource[] {
  const names = Object.keys(typeOfOption) as (keyof typeof typeOfOption)[];
  const resources: Resource[] = names.flatMap((option) =>
    args.all(option).map((resourceName) => ({
      resourceType: typeOfOption[option],
      resourceName,
    })),
  );
  if (!args.has("--cluster")) return resources;
  return [...resources, { resourceType: AclResourceTypes.CLUSTER, resourceName: CLUSTER }];
}

function operationsIn(args: Args): readonly number[] {
  const codes: Readonly<Record<string, number>> = AclOperationTypes;
  return args.all("--operation").map((name) => codes[name.toUpperCase().replaceAll("-", "_")]!);
}

export function principalIn(name: string, text: string): string {
  if (/^[^:\s]+:./.test(text)) return text;
  throw usageError(`${name} must be a principal like User:${text || "alice"}, got "${text}"`);
}

const { READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE } = AclOperationTypes;
const { DESCRIBE_CONFIGS, ALTER_CONFIGS } = AclOperationTypes;

/** Operations that apply to each resource type (`AclEntry.supportedOperations` in Kafka). */
const supported: Readonly<Record<number, readonly number[]>> = {
  [AclResourceTypes.TOPIC]: [
    ...[READ, WRITE, CREATE, DESCRIBE, DELETE, ALTER, DESCRIBE_CONFIGS, ALTER_CONFIGS],
  ],
  [AclResourceTypes.GROUP]: [READ, DESCRIBE, DELETE, DESCRIBE_CONFIGS, ALTER_CONFIGS],
  [AclResourceTypes.CLUSTER]: [
    ...[CREATE, AclOperationTypes.CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS],
    ...[AclOperationTypes.IDEMPOTENT_WRITE, ALTER, DESCRIBE],
  ],
  [AclResourceTypes.TRANSACTIONAL_ID]: [DESCRIBE, WRITE, AclOperationTypes.TWO_PHASE_COMMIT],
  [AclResourceTypes.DELEGATION_TOKEN]: [DESCRIBE],
  [AclResourceTypes.USER]: [AclOperationTypes.CREATE_TOKENS, AclOperationTypes.DESCRIBE_TOKENS],
};

function fits({ resourceType }: Resource, operation: number): boolean {
  return operation === AclOperationTypes.ALL || supported[resourceType]!.includes(operation);
}

/** Builds an ACL for every combination of principal, resource and applicable operation. */
export function entriesOf(args: Args): readonly AclEntry[] {
  const principals = [
    ...args.all("--allow").map((each) => [principalIn("--allow", each), "ALLOW"] as const),
    ...args.all("--deny").map((each) => [principalIn("--deny", each), "DENY"] as const),
  ];
  const resources = resourcesIn(args);
  const operations = operationsIn(args);
  if (principals.length === 0)
    throw usageError("a principal is required: use --allow or --deny User:NAME");
  if (resources.length === 0) {
    throw usageError(
      "a resource is required: use --topic, --group, --transactional-id or --cluster",
    );
  }
  if (operations.length === 0) throw usageError("--operation is required");
  const pattern = args.all("--topic").find(looksLikePattern);
  if (pattern !== undefined) {
    const prefix = pattern.replace(/[*?].*/, "") || "PREFIX";
    throw usageError(
      `"${pattern}" matches no topic, because ACLs don't support wildcards; use --topic ${prefix} --prefixed`,
    );
  }
  const useless = operations.find((operation) => !resources.some((each) => fits(each, operation)));
  if (useless !== undefined) {
    const operation = nameOf(AclOperationTypes, useless);
    const all = [
      ...new Set(resources.flatMap(({ resourceType }) => supported[resourceType] ?? [])),
    ];
    const known = all.map((each) => nameOf(AclOperationTypes, each)).join(", ");
    throw usageError(
      `--operation ${operation} doesn't apply to these resources; use one of all, ${known}`,
    );
  }
  return principals.flatMap(([principal, permission]) =>
    resources.flatMap((resource) =>
      operations
        .filter((operation) => fits(resource, operation))
        .map((operation) => ({
          ...resource,
          resourcePatternType: patternsOf(resource, args)[0]!,
          ...{ principal, operation, host: hostIn(args) ?? "*" },
          permissionType: AclPermissionTypes[permission],
        })),
    ),
  );
}

/**
 * Brokers treat `*` as a wildcard only in literal ACLs. Creating uses the first pattern type;
 * listing and deleting use all of them.
 */
function patternsOf({ resourceName }: Resource, args: Args): readonly number[] {
  const { LITERAL, PREFIXED } = ResourcePatternTypes;
  if (!args.has("--prefixed")) return [LITERAL];
  return resourceName === "*" ? [LITERAL, PREFIXED] : [PREFIXED];
}

function hostIn(args: Args): string | undefined {
  const host = args.text("--host");
  return host === undefined ? undefined : withoutBrackets(host);
}

function looksLikePattern(name: string): boolean {
  return /[*?]/.test(name) && name !== "*" && name !== "User:*";
}

/** Warnings for ACLs that are valid, but unlikely to match anything. */
export function aclWarnings(entries: readonly AclEntry[]): ReadonlySet<string> {
  const names = entries.flatMap(({ resourceName, principal }) => [resourceName, principal]);
  const hosts = entries.map(({ host }) => host);
  return new Set([
    ...names
      .filter(looksLikePattern)
      .map((name) => `"${name}" is not a wildcard in an ACL; * and ? match only themselves`),
    ...hosts
      .filter((host) => host !== "*" && isIP(host.replace(/\/\d+$/, "")) === 0)
      .map((host) => `"${host}" isn't an IP address, so no client matches it`),
  ]);
}

/** Builds a filter for each combination of the options. Without options, it matches all ACLs. */
export function filtersOf(args: Args): readonly AclFilter[] {
  const resources = resourcesIn(args).flatMap((resource) =>
    patternsOf(resource, args).map((resourcePatternType) => ({
      ...resource,
      resourcePatternType,
    })),
  );
  const operations = orNone(operationsIn(args));
  const principals = orNone(args.all("--principal"));
  return orNone(resources).flatMap((resource) =>
    operations.flatMap((operation) =>
      principals.map((principal) => ({ ...resource, principal, operation, host: hostIn(args) })),
    ),
  );
}

function orNone<T>(items: readonly T[]): readonly (T | undefined)[] {
  return items.length === 0 ? [undefined] : items;
}

// Puts ACLs and their consequences into words.

import "./acls.css";
import { cluster, Name, Notice } from "../../kit/index.ts";
import type { Acl, Client, Resource } from "./rules.ts";
import { mayLockOut, operationsByType } from "./rules.ts";

/** `DESCRIBE_CONFIGS` becomes `Describe configs`. */
export const titleOf = (word: string): string =>
  word.charAt(0) + word.slice(1).toLowerCase().replaceAll("_", " ");

export const typeOptions = [...operationsByType.keys()].map(
  (type) => [type, titleOf(type)] as const,
);

export function ResourceName({ of }: { readonly of: Resource }) {
  const type = titleOf(of.resource_type).toLowerCase();
  if (of.resource_type === "CLUSTER") return <>the cluster</>;
  if (of.pattern_type === "PREFIXED")
    return (
      <>
        {type}s starting with <Name>{of.resource_name}</Name>
      </>
    );
  return of.resource_name === "*" ? (
    <>all {type}s</>
  ) : (
    <>
      {type} <Name>{of.resource_name}</Name>
    </>
  );
}

export function ClientName({ of }: { readonly of: Client }) {
  return (
    <>
      <Name>{of.principal}</Name>
      {of.host !== "*" && (
        <span class="dim">
          {" "}
          from <Name>{of.host}</Name>
        </span>
      )}
    </>
  );
}

/** Groups ACLs that differ only in their operation. */
export function groupsOf(acls: readonly Acl[]): (readonly [Acl, ...Acl[]])[] {
  const groups = Map.groupBy(acls, (acl) =>
    JSON.stringify([
      acl.principal,
      acl.host,
      acl.permission,
      acl.resource_type,
      acl.pattern_type,
      acl.resource_name,
    ]),
  );
  return [...groups.values()] as [Acl, ...Acl[]][];
}

export function GroupSentence({ group }: { readonly group: readonly [Acl, ...Acl[]] }) {
  const [first] = group;
  const operations = group.map(({ operation }) => titleOf(operation)).join(", ");
  return (
    <>
      {titleOf(first.permission)} <strong>{operations}</strong> for <ClientName of={first} /> on{" "}
      <ResourceName of={first} />
    </>
  );
}

export function LockOutWarning({
  before,
  after,
}: Readonly<Record<"before" | "after", readonly Acl[]>>) {
  const principal = cluster.value?.principal ?? null;
  if (!mayLockOut(before, after, principal)) return null;
  return (
    <Notice tone="bad">
      <strong>This can lock you out.</strong> Afterward, no ACL lets{" "}
      {principal === null ? "some users" : <Name>{principal}</Name>} both describe and alter the
      cluster. Unless you're a super user, you may be unable to undo it.
    </Notice>
  );
}

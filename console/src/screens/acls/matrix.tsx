// Shows which principal may do what on one resource, including prefixed and wildcard ACLs.

import { useMemo } from "preact/hooks";
import type { Column, Query } from "../../kit/index.ts";
import {
  Empty,
  href,
  SelectField,
  setParameters,
  Table,
  Tag,
  TextField,
  useOptionalParameter,
  useParameter,
} from "../../kit/index.ts";
import type { Acl, Client, Resource } from "./rules.ts";
import { aclsOn, decide, operationsByType, theCluster } from "./rules.ts";
import { ClientName, ResourceName, titleOf, typeOptions } from "./wording.tsx";

const SUGGESTIONS_MAX = 100;

const decisions = {
  allowed: () => <Tag tone="ok">Allow</Tag>,
  implied: () => <Tag title="Allowed because of another operation">Implied</Tag>,
  denied: () => <Tag tone="bad">Deny</Tag>,
  none: () => <span class="dim">–</span>,
};

export const matrixHref = (resource: Resource): string =>
  href(["acls"], { view: "matrix", type: resource.resource_type, name: resource.resource_name });

const clientKey = ({ principal, host }: Client): string => `${principal} ${host}`;

export function Matrix({
  acls,
  query,
}: {
  readonly acls: readonly Acl[] | undefined;
  readonly query: Query<unknown>;
}) {
  const [type] = useParameter("type", "TOPIC");
  const names = useMemo(
    () =>
      [
        ...new Set(
          acls?.filter((acl) => acl.resource_type === type).map((acl) => acl.resource_name),
        ),
      ].sort(),
    [acls, type],
  );
  const name = useOptionalParameter("name") ?? names.find((each) => each !== "*") ?? "*";
  const resource =
    type === "CLUSTER"
      ? theCluster
      : { resource_type: type, resource_name: name, pattern_type: "LITERAL" };
  const own = aclsOn(acls ?? [], resource);
  const clients = [...new Map(own.map((acl) => [clientKey(acl), acl])).values()];
  const columns: readonly Column<Client>[] = [
    { title: "Principal", width: 140, grow: 4, cell: (client) => <ClientName of={client} /> },
    ...(operationsByType.get(type) ?? []).map((operation) => ({
      title: titleOf(operation),
      width: Math.max(76, 16 + 7 * operation.length),
      grow: 1,
      cell: (client: Client) => decisions[decide(own, client, operation)](),
    })),
  ];
  const suggestions = names.filter((each) => each.includes(name)).slice(0, SUGGESTIONS_MAX);
  return (
    <Table
      label="Permissions"
      title={
        <>
          Access to <ResourceName of={resource} />
        </>
      }
      {...{ query, columns }}
      rows={acls && clients}
      rowKey={clientKey}
      needs="Describe on the cluster"
      actions={
        <div class="row">
          <SelectField
            label="Resource type"
            hidesLabel
            options={typeOptions}
            value={type}
            onChange={(next) => setParameters({ type: next, name: null })}
          />
          {type !== "CLUSTER" && (
            <TextField
              label="Resource name"
              hidesLabel
              isCode
              placeholder="Name"
              suggestions={suggestions}
              value={name}
              onChange={(next) => setParameters({ name: next })}
            />
          )}
        </div>
      }
      empty={
        <Empty title="No ACL applies to this resource">
          Only super users can use it, unless <code>allow.everyone.if.no.acl.found</code> is set.
        </Empty>
      }
    />
  );
}

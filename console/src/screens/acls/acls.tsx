// The cluster's ACLs, as a list and as a matrix for one resource.

import { useMemo, useState } from "preact/hooks";
import type { Column, Query } from "../../kit/index.ts";
import {
  Button,
  CopyButton,
  Panel,
  Empty,
  formatCount,
  href,
  PageHeader,
  SelectField,
  Summary,
  Table,
  Tabs,
  Tag,
  useParameter,
  useQuery,
} from "../../kit/index.ts";
import { CreateAcls } from "./create-acls.tsx";
import { DeleteAcls } from "./delete-acls.tsx";
import { Matrix, matrixHref } from "./matrix.tsx";
import type { Acl } from "./rules.ts";
import { aclKey, plainAcl } from "./rules.ts";
import { ClientName, ResourceName, titleOf, typeOptions } from "./wording.tsx";

const columns: readonly Column<Acl>[] = [
  {
    title: "Principal",
    width: 120,
    grow: 1,
    sort: (acl) => acl.principal,
    cell: (acl) => <ClientName of={acl} />,
  },
  {
    title: "Resource",
    width: 130,
    grow: 2,
    sort: (acl) => `${acl.resource_type} ${acl.resource_name}`,
    cell: (acl) => <ResourceName of={acl} />,
  },
  {
    title: "Operation",
    width: 170,
    grow: 1,
    sort: (acl) => acl.operation,
    cell: ({ permission, operation }) => (
      <>
        {permission === "DENY" ? <Tag tone="bad">Deny</Tag> : <span class="dim">Allow</span>}{" "}
        {titleOf(operation)}
      </>
    ),
  },
];

export function AclsScreen() {
  // The matrix and the warnings need all ACLs, so this list isn't paged.
  const query = useQuery("getKafkaAcls", {}, { everyMs: 15_000 });
  const [view] = useParameter("view");
  const [isCreating, setCreating] = useState(false);
  const acls = query.data?.data;
  if (query.error?.message.includes("SECURITY_DISABLED")) return <NoAuthorizer />;
  const isMatrix = view === "matrix";
  const tabs = [
    { title: "Rules", href: href(["acls"]), isCurrent: !isMatrix },
    { title: "Matrix", href: href(["acls"], { view: "matrix" }), isCurrent: isMatrix },
  ];
  const create = (): void => setCreating(true);
  return (
    <>
      <PageHeader
        title="ACLs"
        actions={
          <Button writes kind="primary" icon="plus" disabled={!acls} onClick={create}>
            Create ACLs
          </Button>
        }
      />
      {acls ? <AclsSummary acls={acls} /> : !query.error && <Summary />}
      <Tabs label="ACLs" tabs={tabs} />
      {isMatrix ? (
        <Matrix acls={acls} query={query} />
      ) : (
        <Rules acls={acls} query={query} onCreate={create} />
      )}
      {isCreating && acls && <CreateAcls existing={acls} onClose={() => setCreating(false)} />}
    </>
  );
}

function NoAuthorizer() {
  const settings =
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\nsuper.users=User:admin\n";
  return (
    <>
      <PageHeader title="ACLs" />
      <Summary tone="warn">
        This cluster has no authorizer, so every client that can connect can do everything.
      </Summary>
      <Panel title="Turn on ACLs" actions={<CopyButton text={settings}>Copy settings</CopyButton>}>
        <div class="padded stack">
          <p>
            Add these settings to every node, with your own user as a super user, and restart the
            nodes. Other clients are then denied until an ACL allows them.
          </p>
          <pre class="acl-changes">{settings}</pre>
        </div>
      </Panel>
    </>
  );
}

function AclsSummary({ acls }: { readonly acls: readonly Acl[] }) {
  const principals = new Set(acls.map(({ principal }) => principal)).size;
  const denials = acls.filter(({ permission }) => permission === "DENY").length;
  const detail =
    "Deny overrides Allow, and super users can do everything. By default, anything that no ACL allows is denied.";
  return (
    <Summary detail={detail}>
      {acls.length === 0
        ? "The authorizer is on, and has no ACLs."
        : `${formatCount(acls.length, "ACL applies", "ACLs apply")} to ${formatCount(principals, "principal")}${denials > 0 ? `, and ${formatCount(denials, "denies", "deny")} access` : ""}.`}
    </Summary>
  );
}

function Filters() {
  const [type, setType] = useParameter("type");
  const [permission, setPermission] = useParameter("permission");
  return (
    <div class="row">
      <SelectField
        label="Resource type"
        hidesLabel
        value={type}
        onChange={setType}
        options={[["", "All resources"], ...typeOptions]}
      />
      <SelectField
        label="Permission"
        hidesLabel
        value={permission}
        onChange={setPermission}
        options={[
          ["", "Allow and deny"],
          ["ALLOW", "Allow"],
          ["DENY", "Deny"],
        ]}
      />
    </div>
  );
}

type RulesProps = {
  readonly acls: readonly Acl[] | undefined;
  readonly query: Query<unknown>;
  readonly onCreate: () => void;
};

function Rules({ acls, query, onCreate }: RulesProps) {
  const [type] = useParameter("type");
  const [permission] = useParameter("permission");
  const [deleting, setDeleting] = useState<
    { chosen: readonly Acl[]; onDone: () => void } | undefined
  >(undefined);
  const rows = useMemo(
    () =>
      acls?.filter(
        (acl) =>
          ["", acl.resource_type].includes(type) && ["", acl.permission].includes(permission),
      ),
    [acls, type, permission],
  );
  return (
    <>
      <Table
        label="ACLs"
        {...{ rows, query, columns }}
        text={(acl) => Object.values(plainAcl(acl)).join(" ")}
        rowKey={aclKey}
        href={matrixHref}
        needs="Describe on the cluster"
        actions={<Filters />}
        selectionActions={(chosen, onDone) => (
          <Button writes kind="danger" onClick={() => setDeleting({ chosen, onDone })}>
            Delete
          </Button>
        )}
        empty={
          acls?.length ? (
            <Empty
              icon="search"
              title="No ACLs match the filters"
              action={<Button href={href(["acls"])}>Clear the filters</Button>}
            />
          ) : (
            <Empty
              title="No ACLs yet"
              action={
                <Button writes onClick={onCreate}>
                  Grant access
                </Button>
              }
            >
              Start from a preset for a producer or a consumer.
            </Empty>
          )
        }
      />
      {deleting && acls && (
        <DeleteAcls {...deleting} existing={acls} onClose={() => setDeleting(undefined)} />
      )}
    </>
  );
}

// The cluster's SCRAM users.

import { useState } from "preact/hooks";
import type { Column, ResponseOf } from "../../kit/index.ts";
import {
  Button,
  Empty,
  formatCount,
  formatNumber,
  href,
  Name,
  PagedTable,
  PageHeader,
  Properties,
  Summary,
  Tag,
  usePagedList,
  useQuery,
} from "../../kit/index.ts";
import { CreateUser, ChangePassword, DeleteUser, isSignedInAs } from "./user-dialogs.tsx";

type User = ResponseOf<"listUsers">["data"][number];

const columns: readonly Column<User>[] = [
  {
    title: "User",
    sort: "user_name",
    cell: ({ user_name }) => (
      <>
        <Name>{user_name}</Name> {isSignedInAs(user_name) && <Tag>You</Tag>}
      </>
    ),
  },
  {
    title: "Mechanisms",
    cell: ({ credentials }) => (
      <span class="dim">{credentials.map(({ mechanism }) => mechanism).join(", ")}</span>
    ),
  },
];

export function UsersScreen() {
  const list = usePagedList("listUsers", {});
  const all = useQuery("listUsers", { page_size: 1 });
  const count = all.data?.metadata.total_size;
  const [isCreating, setCreating] = useState(false);
  const create = (): void => setCreating(true);
  return (
    <>
      <PageHeader
        title="Users"
        actions={
          <Button writes kind="primary" icon="plus" onClick={create}>
            Create user
          </Button>
        }
      />
      {!all.error && (
        <Summary detail="Users of PLAIN, certificates and tokens aren't stored in the cluster, so they aren't listed.">
          {count !== undefined &&
            `${count === 0 ? "No user has" : formatCount(count, "user has", "users have")} a SCRAM password.`}
        </Summary>
      )}
      <PagedTable
        label="Users"
        list={list}
        columns={columns}
        rowKey={(user) => user.user_name}
        needs="Describe on the cluster"
        detailTitle={(name) => <Name>{name}</Name>}
        detail={(user) => <Detail key={user.user_name} user={user} />}
        empty={
          <Empty
            title="No users yet"
            action={
              <Button writes onClick={create}>
                Create the first user
              </Button>
            }
          >
            A user can log in on every listener that has SCRAM in{" "}
            <code>sasl.enabled.mechanisms</code>.
          </Empty>
        }
      />
      {isCreating && <CreateUser onClose={() => setCreating(false)} />}
    </>
  );
}

function Detail({ user: { user_name: name, credentials } }: { readonly user: User }) {
  const [dialog, setDialog] = useState<"password" | "delete" | undefined>(undefined);
  const onClose = (): void => setDialog(undefined);
  const mechanisms = credentials.map(({ mechanism, iterations }) => (
    <div key={mechanism}>
      {mechanism} <span class="dim">{formatNumber(iterations)} iterations</span>
    </div>
  ));
  return (
    <div class="padded stack">
      <Properties
        of={{
          Principal: <Name>{`User:${name}`}</Name>,
          Logins: mechanisms,
          Access: (
            <>
              <a href={href(["acls"], { search: `User:${name}` })}>ACLs</a>,{" "}
              <a href={href(["quotas"], { search: name })}>quotas</a>
            </>
          ),
        }}
      />
      <div class="row">
        <Button writes onClick={() => setDialog("password")}>
          Change password
        </Button>
        <Button writes kind="danger" onClick={() => setDialog("delete")}>
          Delete user
        </Button>
      </div>
      {dialog === "password" && <ChangePassword name={name} onClose={onClose} />}
      {dialog === "delete" && <DeleteUser name={name} onClose={onClose} />}
    </div>
  );
}

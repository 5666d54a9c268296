// Dialogs that create a user, change a password and delete a user.

import { useState } from "preact/hooks";
import {
  cluster,
  ConfirmDialog,
  FormDialog,
  mutate,
  Name,
  Notice,
  SelectField,
  TextField,
  toast,
} from "../../kit/index.ts";

type Closable = { readonly onClose: () => void };
type UserProps = Closable & { readonly name: string };

const mechanisms = ["SCRAM-SHA-512", "SCRAM-SHA-256"] as const;

export const isSignedInAs = (name: string): boolean => cluster.value?.principal === `User:${name}`;

/** Asks for a password twice. */
function useNewPassword() {
  const [typed, setTyped] = useState("");
  const [repeated, setRepeated] = useState("");
  const shared = { type: "password", autocomplete: "new-password", required: true } as const;
  const error = typed.startsWith(repeated) ? undefined : "The passwords don't match.";
  const fields = (
    <>
      <TextField
        {...shared}
        label="New password"
        value={typed}
        onChange={setTyped}
        hint="The cluster stores a salted hash, so you can't look the password up later."
      />
      <TextField
        {...shared}
        label="Repeat the password"
        value={repeated}
        onChange={setRepeated}
        error={error}
      />
    </>
  );
  return { password: typed, fields, isComplete: typed !== "" && typed === repeated };
}

export function CreateUser({ onClose }: Closable) {
  const [name, setName] = useState("");
  const [mechanism, setMechanism] = useState<(typeof mechanisms)[number]>(mechanisms[0]);
  const { password, fields, isComplete } = useNewPassword();
  const create = async (): Promise<void> => {
    await mutate("createUser", {}, { user_name: name, password, mechanism });
    toast(`Created the user ${name}.`);
  };
  return (
    <FormDialog
      title="Create a user"
      action="Create user"
      canSubmit={name !== "" && isComplete}
      onSubmit={create}
      onClose={onClose}
    >
      <TextField label="Name" isCode required value={name} onChange={setName} />
      {fields}
      <SelectField
        label="Mechanism"
        options={mechanisms}
        value={mechanism}
        onChange={setMechanism}
      />
    </FormDialog>
  );
}

export function ChangePassword({ name, onClose }: UserProps) {
  const { password, fields, isComplete } = useNewPassword();
  const change = async (): Promise<void> => {
    await mutate("changeUserPassword", { user_name: name }, { password });
    toast(`Changed the password of ${name}.`);
  };
  return (
    <FormDialog
      title="Change the password"
      action="Change password"
      canSubmit={isComplete}
      onSubmit={change}
      onClose={onClose}
    >
      <p>
        Clients of <Name>{name}</Name> stay connected, and need the new password at their next
        login.
      </p>
      {isSignedInAs(name) && (
        <Notice>You're signed in as this user, so you'll have to sign in again.</Notice>
      )}
      {fields}
    </FormDialog>
  );
}

export function DeleteUser({ name, onClose }: UserProps) {
  const remove = async (): Promise<void> => {
    await mutate("deleteUser", { user_name: name });
    toast(`Deleted the user ${name}.`);
  };
  return (
    <ConfirmDialog
      title="Delete the user"
      action="Delete user"
      name={name}
      onSubmit={remove}
      onClose={onClose}
    >
      <p>
        <Name>{name}</Name> can no longer log in with SCRAM. Open connections continue until they
        log in again. The user's ACLs and quotas stay, and apply to any new user with this name.
      </p>
      {isSignedInAs(name) && (
        <Notice tone="bad">You're signed in as this user. Deleting it locks you out.</Notice>
      )}
    </ConfirmDialog>
  );
}

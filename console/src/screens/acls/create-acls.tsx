// Creates the ACLs that a producer or a consumer needs, or any others.

import { useState } from "preact/hooks";
import {
  Checkbox,
  Choices,
  formatCount,
  FormDialog,
  mutate,
  SelectField,
  TextField,
  toast,
} from "../../kit/index.ts";
import type { Acl } from "./rules.ts";
import { operationsByType, plainAcl, theCluster } from "./rules.ts";
import { GroupSentence, groupsOf, LockOutWarning, titleOf, typeOptions } from "./wording.tsx";

/** Operations by resource type. */
type Grants = Readonly<Record<string, readonly string[]>>;

const writing = ["WRITE", "DESCRIBE"];
const presets: Readonly<Record<string, Grants>> = {
  Producer: { TOPIC: writing },
  Consumer: { TOPIC: ["READ", "DESCRIBE"], GROUP: ["READ"] },
  Transactional: { TOPIC: writing, TRANSACTIONAL_ID: writing },
};

const blank = {
  ...{ preset: "Producer", principal: "", host: "", isPrefix: false },
  names: {} as Readonly<Record<string, string>>,
  ...{ type: "TOPIC", operations: [] as readonly string[], permission: "ALLOW" },
};
type Form = typeof blank;
type FieldsProps = { readonly form: Form; readonly change: (changes: Partial<Form>) => void };

const grantsOf = (form: Form): Grants => presets[form.preset] ?? { [form.type]: form.operations };
const nameIn = (form: Form, type: string): string =>
  type === "CLUSTER" ? theCluster.resource_name : (form.names[type] ?? "");

function aclsOf(form: Form): Acl[] {
  const typed = form.principal.trim();
  const client = {
    principal: typed.includes(":") ? typed : `User:${typed}`,
    host: form.host.trim() || "*",
  };
  const permission = form.preset in presets ? "ALLOW" : form.permission;
  const acls = Object.entries(grantsOf(form)).flatMap(([resource_type, operations]) => {
    const resource_name = nameIn(form, resource_type);
    // `*` is a wildcard only in a literal ACL.
    const isPrefix = form.isPrefix && resource_name !== "*" && resource_type !== "CLUSTER";
    const resource = {
      resource_type,
      resource_name,
      pattern_type: isPrefix ? "PREFIXED" : "LITERAL",
    };
    return operations.map((operation) => ({ ...resource, ...client, operation, permission }));
  });
  return typed === "" || acls.some((acl) => acl.resource_name === "") ? [] : acls;
}

export function CreateAcls({
  existing,
  onClose,
}: {
  readonly existing: readonly Acl[];
  readonly onClose: () => void;
}) {
  const [form, setForm] = useState(blank);
  const change = (changes: Partial<Form>): void => setForm({ ...form, ...changes });
  const acls = aclsOf(form);
  const create = async (): Promise<void> => {
    await mutate("batchCreateKafkaAcls", {}, { data: acls.map(plainAcl) });
    toast(`Created ${formatCount(acls.length, "ACL")}.`);
  };
  return (
    <FormDialog
      title="Create ACLs"
      action="Create ACLs"
      canSubmit={acls.length > 0}
      onSubmit={create}
      onClose={onClose}
    >
      <Choices
        label="Preset"
        options={[...Object.keys(presets), "Custom"]}
        value={form.preset}
        onChange={(preset) => change({ preset })}
      />
      <TextField
        label="Principal"
        isCode
        placeholder="User:alice"
        value={form.principal}
        onChange={(principal) => change({ principal })}
      />
      {!(form.preset in presets) && <CustomFields form={form} change={change} />}
      <NameFields form={form} change={change} />
      <TextField
        label="Client IP address"
        isCode
        placeholder="Any"
        value={form.host}
        onChange={(host) => change({ host })}
      />
      {acls.length > 0 && (
        <ul class="acl-changes" aria-label="ACLs to create">
          {groupsOf(acls).map((group) => (
            <li key={group[0].resource_type}>
              <GroupSentence group={group} />
            </li>
          ))}
        </ul>
      )}
      <LockOutWarning before={existing} after={[...existing, ...acls]} />
    </FormDialog>
  );
}

function NameFields({ form, change }: FieldsProps) {
  const types = Object.keys(grantsOf(form)).filter((type) => type !== "CLUSTER");
  if (types.length === 0) return null;
  return (
    <>
      {types.map((type) => (
        <TextField
          key={type}
          label={titleOf(type)}
          isCode
          placeholder="A name, or * for all"
          error={
            /.\*|\*./.test(nameIn(form, type))
              ? "A * inside a name matches only itself. Match by prefix instead."
              : undefined
          }
          value={nameIn(form, type)}
          onChange={(name) => change({ names: { ...form.names, [type]: name } })}
        />
      ))}
      <Checkbox
        label="Match names by prefix"
        value={form.isPrefix}
        onChange={(isPrefix) => change({ isPrefix })}
      />
    </>
  );
}

function CustomFields({ form, change }: FieldsProps) {
  const toggle = (operation: string, isOn: boolean): void =>
    change({
      operations: [
        ...form.operations.filter((each) => each !== operation),
        ...(isOn ? [operation] : []),
      ],
    });
  return (
    <>
      <div class="acl-pair">
        <SelectField
          label="Permission"
          options={[
            ["ALLOW", "Allow"],
            ["DENY", "Deny"],
          ]}
          value={form.permission}
          onChange={(permission) => change({ permission })}
        />
        <SelectField
          label="Resource type"
          options={typeOptions}
          value={form.type}
          onChange={(type) => change({ type, operations: [] })}
        />
      </div>
      <div class="acl-operations" role="group" aria-label="Operations">
        {["ALL", ...operationsByType.get(form.type)!].map((operation) => (
          <Checkbox
            key={operation}
            label={titleOf(operation)}
            value={form.operations.includes(operation)}
            onChange={(isOn) => toggle(operation, isOn)}
          />
        ))}
      </div>
    </>
  );
}

// Sets the limits of a new or an existing quota.

import { useState } from "preact/hooks";
import { FormDialog, mutate, SelectField, TextField, toast } from "../../kit/index.ts";
import type { Entity, Quota } from "./limits.tsx";
import { EntityName, entityParts, limitsFor } from "./limits.tsx";

/** The values are the entity's keys. */
const kinds = [
  ["user", "A user"],
  ["client_id", "A client id"],
  ["user client_id", "A user with a client id"],
  ["ip", "An IP address"],
] as const;

export function QuotaDialog({
  quota,
  onClose,
}: {
  readonly quota?: Quota;
  readonly onClose: () => void;
}) {
  const [entity, setEntity] = useState<Entity>(quota?.entity ?? { user: null });
  const [typed, setTyped] = useState<Readonly<Record<string, string>>>({});
  const fields = limitsFor(entity).map((limit) => {
    const text = (typed[limit.key] ?? String(quota?.limits[limit.key] ?? "")).trim();
    const value = text === "" ? null : Number(text);
    return { ...limit, text, value, isValid: value === null || (value > 0 && value < Infinity) };
  });
  // An empty field of a new quota must not remove a limit that the entity already has.
  const changed = fields.filter(({ key, value }) => value !== (quota?.limits[key] ?? null));
  const save = async (): Promise<void> => {
    await mutate(
      "alterQuota",
      {},
      { entity, limits: Object.fromEntries(changed.map(({ key, value }) => [key, value])) },
    );
    toast("Saved the quota.");
  };
  return (
    <FormDialog
      title={quota ? "Change limits" : "Set a quota"}
      action={Object.values(entity).includes(null) ? "Save default quota" : "Save quota"}
      canSubmit={changed.length > 0 && fields.every(({ isValid }) => isValid)}
      onSubmit={save}
      onClose={onClose}
    >
      {quota ? (
        <p>
          <EntityName entity={entity} />
        </p>
      ) : (
        <EntityFields entity={entity} onChange={setEntity} />
      )}
      {fields.map(({ key, title, unit, format, text, value, isValid }) => (
        <TextField
          key={key}
          label={title}
          placeholder="Not set"
          hint={value === null ? unit : `${unit}: ${format(value)}`}
          error={isValid ? undefined : "Enter a number above 0."}
          value={text}
          onChange={(next) => setTyped({ ...typed, [key]: next })}
        />
      ))}
    </FormDialog>
  );
}

function EntityFields({
  entity,
  onChange,
}: {
  readonly entity: Entity;
  readonly onChange: (entity: Entity) => void;
}) {
  const parts = entityParts.filter(({ key }) => entity[key] !== undefined);
  const setKind = (kind: string): void =>
    onChange(
      Object.fromEntries(
        entityParts
          .filter(({ key }) => kind.includes(key))
          .map(({ key }) => [key, entity[key] ?? null]),
      ),
    );
  return (
    <>
      <SelectField
        label="Applies to"
        options={kinds}
        value={parts.map(({ key }) => key).join(" ")}
        onChange={setKind}
      />
      {parts.map(({ key, title, noun }) => (
        <TextField
          key={key}
          label={title}
          isCode
          placeholder="Default"
          hint={`Leave it empty to limit every ${noun} that has no quota of its own.`}
          value={entity[key] ?? ""}
          onChange={(name) => onChange({ ...entity, [key]: name || null })}
        />
      ))}
    </>
  );
}

// The quotas of users, client ids and IP addresses.

import { useState } from "preact/hooks";
import type { Column } from "../../kit/index.ts";
import {
  Button,
  ConfirmDialog,
  Empty,
  formatCount,
  mutate,
  PageHeader,
  Properties,
  Summary,
  Table,
  toast,
  useQuery,
} from "../../kit/index.ts";
import type { Quota } from "./limits.tsx";
import { EntityName, entityParts, limits } from "./limits.tsx";
import { QuotaDialog } from "./quota-dialog.tsx";

const textOf = ({ entity }: Quota): string =>
  entityParts
    .flatMap(({ key, noun }) =>
      entity[key] === undefined ? [] : `${noun} ${entity[key] ?? "default"}`,
    )
    .join(" ");

/** Leaves out the limits that no quota uses. */
function columnsOf(quotas: readonly Quota[] = []): readonly Column<Quota>[] {
  const used = limits.filter(({ key }) => quotas.some((quota) => quota.limits[key] !== undefined));
  return [
    {
      title: "Applies to",
      width: 190,
      grow: 1,
      sort: textOf,
      cell: ({ entity }) => <EntityName entity={entity} />,
    },
    ...used.map(({ key, title, format }): Column<Quota> => ({
      ...{ title, isNumber: true, width: key === "controller_mutation_rate" ? 132 : 108 },
      sort: (quota) => quota.limits[key],
      cell: ({ limits: { [key]: value } }) =>
        value === undefined ? <span class="dim">–</span> : format(value),
    })),
  ];
}

export function QuotasScreen() {
  const query = useQuery("listQuotas", {});
  const quotas = query.data?.data;
  const [isCreating, setCreating] = useState(false);
  const create = (): void => setCreating(true);
  return (
    <>
      <PageHeader
        title="Quotas"
        actions={
          <Button writes kind="primary" icon="plus" onClick={create}>
            Set a quota
          </Button>
        }
      />
      {quotas ? <QuotasSummary quotas={quotas} /> : !query.error && <Summary />}
      <Table
        label="Quotas"
        rows={quotas}
        query={query}
        columns={columnsOf(quotas)}
        text={textOf}
        rowKey={({ entity }) => JSON.stringify(entity)}
        needs="DescribeConfigs on the cluster"
        detailTitle={() => "Quota"}
        detail={(quota) => <Detail quota={quota} />}
        empty={
          <Empty
            title="No quotas yet"
            action={
              <Button writes onClick={create}>
                Set the first quota
              </Button>
            }
          >
            A quota slows down a client that exceeds it, so one client can't crowd out the others.
          </Empty>
        }
      />
      {isCreating && <QuotaDialog onClose={() => setCreating(false)} />}
    </>
  );
}

function QuotasSummary({ quotas }: { readonly quotas: readonly Quota[] }) {
  if (quotas.length === 0) return <Summary>No client is limited by a quota.</Summary>;
  const defaults = quotas.filter(({ entity }) =>
    Object.values(entity).every((name) => name === null),
  );
  const others =
    defaults.length === 0
      ? "Other clients have no limit."
      : "A default limits each client that has no quota of its own.";
  return (
    <Summary detail={`The most specific quota wins. ${others}`}>
      {formatCount(quotas.length, "quota is", "quotas are")} set
      {defaults.length > 0 && `, including ${formatCount(defaults.length, "default")}`}.
    </Summary>
  );
}

function Detail({ quota }: { readonly quota: Quota }) {
  const { entity } = quota;
  const [dialog, setDialog] = useState<"edit" | "remove" | undefined>(undefined);
  const onClose = (): void => setDialog(undefined);
  const set = limits.filter(({ key }) => quota.limits[key] !== undefined);
  const values = Object.fromEntries(
    set.map(({ key, title, format }) => [title, format(quota.limits[key]!)]),
  );
  const remove = async (): Promise<void> => {
    await mutate(
      "alterQuota",
      {},
      { entity, limits: Object.fromEntries(set.map(({ key }) => [key, null])) },
    );
    toast("Removed the quota.");
  };
  return (
    <div class="padded stack">
      <Properties of={{ "Applies to": <EntityName entity={entity} />, ...values }} />
      <div class="row">
        <Button writes onClick={() => setDialog("edit")}>
          Change limits
        </Button>
        <Button writes kind="danger" onClick={() => setDialog("remove")}>
          Remove quota
        </Button>
      </div>
      {dialog === "edit" && <QuotaDialog quota={quota} onClose={onClose} />}
      {dialog === "remove" && (
        <ConfirmDialog
          title="Remove the quota"
          action="Remove quota"
          name={entity.user ?? entity.client_id ?? entity.ip ?? "default"}
          onSubmit={remove}
          onClose={onClose}
        >
          <p>
            <EntityName entity={entity} /> loses these limits, and falls back to a less specific
            quota or to none.
          </p>
          <Properties of={values} />
        </ConfirmDialog>
      )}
    </div>
  );
}

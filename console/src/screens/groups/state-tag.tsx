// Shows a group's state. Kafka has four names for the phases of a rebalance.

import { Tag } from "../../kit/index.ts";

export const isRebalancing = (state: string): boolean =>
  /Rebalance$|^Assigning$|^Reconciling$/.test(state);

export function StateTag({ state }: { readonly state: string }) {
  if (isRebalancing(state))
    return (
      <Tag tone="warn" title={state}>
        Rebalancing
      </Tag>
    );
  return state === "" ? null : <Tag tone={state === "Stable" ? "ok" : undefined}>{state}</Tag>;
}

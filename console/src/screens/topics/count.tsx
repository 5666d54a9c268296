// A number in a table. Zero is dimmed, so that the rows with something to report stand out.

import { formatNumber } from "../../kit/index.ts";

export function Count({ of }: { readonly of: number | null }) {
  return <span class={of ? undefined : "dim"}>{formatNumber(of)}</span>;
}

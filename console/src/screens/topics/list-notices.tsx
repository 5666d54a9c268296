// Says what a list leaves out, and how old its figures are.

import type { ListNotice } from "../../api/operations.ts";
import { Notice, Time, visibleText } from "../../kit/index.ts";

/** Younger figures count as current. */
const CURRENT_MS = 15_000;

/** Figures that are still loading get no notice, because it would make the page jump. */
export function ListNotices({
  notices = [],
}: {
  readonly notices: readonly ListNotice[] | undefined;
}) {
  const textOf = (wanted: ListNotice["reason"]): string =>
    visibleText(
      notices.flatMap(({ reason, message }) => (reason === wanted ? [message] : [])).join(" "),
    );
  const [denied, unavailable] = [textOf("denied"), textOf("unavailable")];
  return (
    <>
      {unavailable && <Notice tone="warn">{unavailable}</Notice>}
      {denied && <Notice>{denied}</Notice>}
    </>
  );
}

type Aged = { readonly as_of_ms: number; readonly notices: readonly ListNotice[] };

export function Age({ of }: { readonly of: Aged | undefined }) {
  if (of?.notices.some(({ reason }) => reason === "loading")) {
    return <span class="dim small">Still counting…</span>;
  }
  if (of === undefined || Date.now() - of.as_of_ms < CURRENT_MS) return null;
  return (
    <span class="dim small">
      Totals and order as of <Time ms={of.as_of_ms} />
    </span>
  );
}

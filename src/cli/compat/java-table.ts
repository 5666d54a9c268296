// ---------------------------------------------------------------- tables
//
// Each column is as wide as its longest cell, and at least `least`. A `least` of 0 means no
// padding.

export type Column = { readonly head: string; readonly least: number };

export function javaTable(
  columns: readonly Column[],
  rows: readonly (readonly string[])[],
): readonly string[] {
  const widths = columns.map(({ least }, at) =>
    least === 0 ? 0 : Math.max(least, ...rows.map((row) => row[at]!.length)),
  );
  return [columns.map(({ head }) => head), ...rows].map((row) =>
    row.map((cell, at) => cell.padEnd(widths[at]!)).join(" "),
  );
}

// Describes a table's columns, and fits them into the available width.

import type { ComponentChildren } from "preact";

export type SortKey = string | number | boolean | null | undefined;

export type Column<Row> = {
  readonly title: string;
  readonly cell: (row: Row) => ComponentChildren;
  /** The server's name for the column in a `PagedTable`, or the value to sort by in a `Table`. */
  readonly sort?: string | ((row: Row) => SortKey);
  /** Aligns to the right, and sorts the largest first. */
  readonly isNumber?: boolean;
  /** Minimum width in pixels. Default: 104 for numbers, and 140 for others. */
  readonly width?: number;
  /** Share of the spare width. Default: 0 for numbers and columns with a `width`, and 1 for others. */
  readonly grow?: number;
  /** Left out if the table is too narrow, starting from the right. */
  readonly isOptional?: boolean;
  /** Keeps the title for screen readers only, as for a column of buttons. */
  readonly hidesTitle?: boolean;
};

const CHECKBOX_WIDTH = 36;

const widthOf = <Row>({ width, isNumber }: Column<Row>): number => width ?? (isNumber ? 104 : 140);
const growthOf = <Row>({ grow, width, isNumber }: Column<Row>): number =>
  grow ?? (isNumber || width !== undefined ? 0 : 1);

/** The column's name in the `sort` parameter. */
export function sortName<Row>({ sort, title }: Column<Row>): string | undefined {
  return typeof sort === "function" ? title.toLowerCase().replaceAll(/\W+/g, "_") : sort;
}

export function fitColumns<Row>(
  all: readonly Column<Row>[],
  available: number,
  hasCheckbox: boolean,
) {
  const columns = [...all];
  const needed = (): number =>
    columns.reduce((sum, column) => sum + widthOf(column), hasCheckbox ? CHECKBOX_WIDTH : 0);
  while (available > 0 && needed() > available) {
    const index = columns.findLastIndex(({ isOptional }) => isOptional);
    if (index === -1) break;
    columns.splice(index, 1);
  }
  const hasGrowing = columns.some((column) => growthOf(column) > 0);
  const tracks = columns.map((column) => {
    const growth = hasGrowing ? growthOf(column) : 1;
    return growth === 0 ? `${widthOf(column)}px` : `minmax(${widthOf(column)}px, ${growth}fr)`;
  });
  const template = [...(hasCheckbox ? [`${CHECKBOX_WIDTH}px`] : []), ...tracks].join(" ");
  return { columns, style: { "--columns": template, "--width": `${needed()}px` } };
}

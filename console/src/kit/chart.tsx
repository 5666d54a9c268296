// A line chart over time. Its numbers are also available as a table.

import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type uPlot from "uplot";
import { Button } from "./buttons.tsx";
import { formatCompact, formatNumber, visibleText } from "./formats.ts";
import type * as Plots from "./plot.ts";
import { isSystemDark, theme, timeZone } from "./preferences.ts";
import { useWidth } from "./sizes.ts";
import { Table } from "./table/table.tsx";
import { Time } from "./time.tsx";

export type Series = { readonly name: string; readonly values: readonly (number | null)[] };

type ChartProps = {
  /** The chart's subject, such as "Records behind". */
  readonly label: string;
  /** In milliseconds since 1970, ascending. Each series has one value for each. */
  readonly times: readonly number[];
  readonly series: readonly Series[];
  /** Default: plain numbers. */
  readonly format?: (value: number) => string;
  readonly height?: number;
};

const colorOf = (index: number): string => `var(--s${(index % 6) + 1})`;

function Plot(props: ChartProps & { readonly onCursor: (index: number | null) => void }) {
  const { label, times, series, format = formatCompact, height = 180, onCursor } = props;
  const ref = useRef<HTMLDivElement>(null);
  const width = useWidth(ref);
  const [plot, setPlot] = useState<uPlot | undefined>(undefined);
  const [module, setModule] = useState<typeof Plots | undefined>(undefined);
  // If the module can't be loaded, the next data tries again. The table works without it.
  useEffect(() => void import("./plot.ts").then(setModule, () => {}), [times]);
  useLayoutEffect(() => {
    const colors = series.map((_, index) => colorOf(index));
    const isUtc = timeZone.value === "utc";
    const created = module?.createPlot(ref.current!, {
      width,
      height,
      colors,
      isUtc,
      format,
      onCursor,
    });
    setPlot(created);
    return () => created?.destroy();
  }, [module, series.length, theme.value, isSystemDark.value, timeZone.value]);
  useLayoutEffect(() => plot?.setSize({ width, height }), [plot, width, height]);
  useLayoutEffect(() => {
    if (plot?.series.length !== series.length + 1) return;
    plot.setData([[...times], ...series.map(({ values }) => [...values])]);
  }, [plot, times, series]);
  return (
    <div
      ref={ref}
      class="plot"
      role="img"
      aria-label={`Chart: ${label}`}
      style={{ height: `${height}px` }}
    />
  );
}

export function Chart(props: ChartProps) {
  const { label, times, series, format = formatNumber } = props;
  const [cursor, setCursor] = useState<number | null>(null);
  const [showsTable, setShowsTable] = useState(false);
  const text = (value: number | null | undefined) =>
    typeof value === "number" ? format(value) : "–";
  const columns = [
    { title: "Time", width: 170, cell: (index: number) => <Time ms={times[index]} /> },
    ...series.map(({ name, values }) => ({
      title: visibleText(name),
      isNumber: true,
      grow: 1,
      cell: (index: number) => text(values[index]),
    })),
  ];
  return (
    <div class="chart">
      <Plot {...props} onCursor={setCursor} />
      <div class="legend">
        {series.map(({ name, values }, index) => (
          <span key={name}>
            <i style={{ background: colorOf(index) }} />
            <bdi>{visibleText(name)}</bdi>{" "}
            <b>
              {text(cursor === null ? values.findLast((value) => value !== null) : values[cursor])}
            </b>
          </span>
        ))}
        <span class="spacer">{cursor !== null && <Time ms={times[cursor]} />}</span>
        <Button
          kind="quiet"
          isCompact
          label={`Table of ${label}`}
          isPressed={showsTable}
          onClick={() => setShowsTable(!showsTable)}
        >
          Table
        </Button>
      </div>
      {showsTable && (
        <Table
          label={label}
          rows={[...times.keys()].reverse()}
          rowKey={(index) => times[index]!}
          columns={columns}
          maxRows={8}
        />
      )}
    </div>
  );
}

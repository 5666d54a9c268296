// Draws a chart's lines with uPlot. This module is loaded when the first chart appears.

import "uplot/dist/uPlot.min.css";
import uPlot from "uplot";
import { toInputTime } from "./time.tsx";

export type PlotOptions = {
  readonly width: number;
  readonly height: number;
  /** CSS colors, one for each series. */
  readonly colors: readonly string[];
  readonly isUtc: boolean;
  readonly format: (value: number) => string;
  readonly onCursor: (index: number | null) => void;
};

const DAY_MS = 86_400_000;

/** A canvas doesn't understand CSS variables. */
function resolveColor(element: HTMLElement, color: string): string {
  element.style.color = color;
  return getComputedStyle(element).color;
}

function timeLabel(ms: number, stepMs: number): string {
  const [day = "", time = ""] = toInputTime(ms, stepMs < 60_000 ? "seconds" : "minutes").split("T");
  return stepMs >= DAY_MS || time === "00:00" ? day.slice(5) : time;
}

export function createPlot(element: HTMLElement, options: PlotOptions): uPlot {
  const { width, height, colors, format } = options;
  const axis = {
    stroke: resolveColor(element, "var(--ink-3)"),
    font: `11px ${getComputedStyle(element).fontFamily}`,
    ticks: { show: false },
  };
  const lines = colors.map((color): uPlot.Series => {
    const stroke = resolveColor(element, color);
    const fill = stroke.replace("rgb(", "rgba(").replace(")", ", 0.08)");
    return { stroke, width: 1.75, points: { show: false }, ...(colors.length === 1 && { fill }) };
  });
  const settings: uPlot.Options = {
    width,
    height,
    ms: 1,
    padding: [8, 26, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    ...(options.isUtc && { tzDate: (ms) => uPlot.tzDate(new Date(ms), "Etc/UTC") }),
    scales: { y: { range: (_plot, min, max) => [Math.min(0, min), max > 0 ? max * 1.08 : 1] } },
    series: [{}, ...lines],
    axes: [
      {
        ...axis,
        size: 26,
        space: 80,
        grid: { show: false },
        values: (_plot, ticks, _axis, _space, stepMs) => ticks.map((ms) => timeLabel(ms, stepMs)),
      },
      {
        ...axis,
        space: 36,
        size: (_plot, labels) =>
          14 + 6.5 * Math.max(3, ...(labels ?? []).map(({ length }) => length)),
        grid: { stroke: resolveColor(element, "var(--grid)"), width: 1 },
        values: (_plot, ticks) => ticks.map(format),
      },
    ],
    hooks: { setCursor: [({ cursor }) => options.onCursor(cursor.idx ?? null)] },
  };
  return new uPlot(settings, [[], ...colors.map(() => [])], element);
}

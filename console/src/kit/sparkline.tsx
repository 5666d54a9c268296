// A small line without axes, which shows a trend beside a number.

import type { Tone } from "./page.tsx";

type SparklineProps = {
  /** Evenly spaced in time. Null leaves a gap. */
  readonly values: readonly (number | null)[];
  /** The trend in words. Without it, screen readers skip the line. */
  readonly label?: string;
  readonly tone?: Tone | undefined;
};

export function Sparkline({ values, label, tone }: SparklineProps) {
  const max = Math.max(...values.map((value) => value ?? 0)) || 1;
  const steps = values.map((value, index) => {
    if (value === null) return "";
    const x = 1 + (index * 94) / Math.max(1, values.length - 1);
    const point = `${x.toFixed(1)} ${(18 - (value / max) * 16).toFixed(1)}`;
    return typeof values[index - 1] === "number" ? `L${point}` : `M${point}h0`;
  });
  const meaning =
    label === undefined ? { "aria-hidden": true } : ({ role: "img", "aria-label": label } as const);
  return (
    <svg class="spark" viewBox="0 0 96 20" data-tone={tone} {...meaning}>
      <path d={steps.join("")} />
    </svg>
  );
}

// The timeline's slider: a mark for each change, and a handle at the moment.

import { useLayoutEffect, useState } from "preact/hooks";
import type { TimelineMark } from "../api/operations.ts";
import { formatTime, fromInputTime, setMoment, toInputTime, visibleText } from "../kit/index.ts";

export type Period = {
  readonly fromMs: number;
  readonly toMs: number;
  /** Start of the recorded changes. */
  readonly sinceMs: number | null;
  /** True if the period ends now. */
  readonly isLive: boolean;
  readonly marks: readonly TimelineMark[];
};

type Props = {
  readonly period: Period;
  /** Null: the present. */
  readonly atMs: number | null;
  readonly onStep: (direction: -1 | 1) => void;
};

/** A pointer within this distance of a mark picks the mark's time. */
const SNAP_PX = 4;
const HOUR_MS = 3_600_000;
const TICK_STEPS_MS = [1, 3, 10, 60, 240, 1_440].map((minutes) => minutes * 60_000);
const TICKS_MAX = 7;
const KEY_STEPS = 100;
/** The page follows the handle once it has rested this long, since each moment costs a search. */
const REST_MS = 120;

/** Returns the moment under the pointer. The right end of a live period is the present. */
function momentAt(event: PointerEvent, { fromMs, toMs, marks, isLive }: Period): number | null {
  const { left, width } = (event.currentTarget as Element).getBoundingClientRect();
  const share = Math.max(0, (event.clientX - left) / width);
  if (share >= 1) return isLive ? null : toMs;
  const ms = Math.round(fromMs + share * (toMs - fromMs));
  const distanceOf = ({ at_ms }: TimelineMark): number => Math.abs(at_ms - ms);
  const [nearest] = marks.toSorted((a, b) => distanceOf(a) - distanceOf(b));
  return nearest && (distanceOf(nearest) / (toMs - fromMs)) * width <= SNAP_PX ? nearest.at_ms : ms;
}

/** Returns undefined for a key that doesn't move the handle. */
function momentAfter({ key, shiftKey }: KeyboardEvent, period: Period, atMs: number | null) {
  const { fromMs, toMs, sinceMs, isLive } = period;
  if (key === "Home") return Math.max(fromMs, Math.min(sinceMs ?? 0, toMs));
  if (key === "End") return null;
  const direction = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1 }[key];
  if (direction === undefined) return undefined;
  const ms = (atMs ?? toMs) + (direction * (shiftKey ? 10 : 1) * (toMs - fromMs)) / KEY_STEPS;
  return ms >= (isLive ? toMs : Date.now()) ? null : Math.max(0, Math.round(ms));
}

function describe(ms: number | null, { marks }: Period): string {
  const mark = marks.find(({ at_ms }) => at_ms === ms);
  if (mark === undefined) return ms === null ? "Now" : formatTime(ms);
  const more = mark.count > 1 ? ` (and ${mark.count - 1} more)` : "";
  return `${formatTime(ms)} · ${visibleText(mark.sentence)}${more}`;
}

/** Returns round times in the chosen zone, except those too close to an end for their label. */
function ticksOf({ fromMs, toMs }: Period): number[] {
  const spanMs = toMs - fromMs;
  const stepMs = TICK_STEPS_MS.find((each) => spanMs / each <= TICKS_MAX) ?? spanMs;
  const midnightMs = fromInputTime(`${toInputTime(fromMs).slice(0, "2026-01-31".length)}T00:00`);
  const firstMs = midnightMs + Math.ceil((fromMs - midnightMs) / stepMs) * stepMs;
  return Array.from({ length: TICKS_MAX + 1 }, (_, at) => firstMs + at * stepMs).filter(
    (ms) => ms > fromMs + spanMs / 30 && ms < toMs - spanMs / 30,
  );
}

/** Shows the day if the period is longer than one, and the time otherwise. */
function tickText(ms: number, { fromMs, toMs }: Period): string {
  // The extra hour keeps the day right after the clocks were set back.
  if (toMs - fromMs > 24 * HOUR_MS) return /\d\d-\d\d(?=T)/.exec(toInputTime(ms + HOUR_MS))![0];
  return toInputTime(ms, "minutes").split("T")[1]!;
}

export function Track({ period, atMs, onStep }: Props) {
  const { fromMs, toMs, sinceMs, marks } = period;
  /** The handle's position before the page has followed it. */
  const [draft, setDraft] = useState<number | null | undefined>(undefined);
  const [hovered, setHovered] = useState<number | null | undefined>(undefined);
  useLayoutEffect(() => {
    if (draft === undefined) return undefined;
    const timer = setTimeout(() => (setMoment(draft), setDraft(undefined)), REST_MS);
    return () => clearTimeout(timer);
  }, [draft]);
  const shown = draft === undefined ? atMs : draft;
  const percentOf = (ms: number | null): string =>
    `${Math.min(100, Math.max(0, (100 * ((ms ?? toMs) - fromMs)) / (toMs - fromMs)))}%`;
  const onPointer = (event: PointerEvent): void => {
    const track = event.currentTarget as Element;
    if (event.type === "pointerdown" && event.button === 0)
      track.setPointerCapture(event.pointerId);
    const ms = momentAt(event, period);
    setHovered(ms);
    if (track.hasPointerCapture(event.pointerId)) setDraft(ms);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = ({ PageDown: -1, PageUp: 1 } as const)[event.key];
    const ms = momentAfter(event, period, shown);
    setHovered(undefined);
    if (event.altKey || event.metaKey || (step === undefined && ms === undefined)) return;
    event.preventDefault();
    if (step === undefined) setDraft(ms);
    else onStep(step);
  };
  const tipMs = hovered === undefined ? shown : hovered;
  return (
    <div
      class="timeline-track"
      role="slider"
      tabIndex={0}
      aria-label="Moment"
      aria-description="Arrows move in time. Page Down and Page Up go to the previous and next change. End returns to the present."
      aria-valuemin={fromMs}
      aria-valuemax={toMs}
      aria-valuenow={Math.max(fromMs, shown ?? toMs)}
      aria-valuetext={describe(shown, period)}
      {...{ onPointerDown: onPointer, onPointerMove: onPointer, onKeyDown }}
      onPointerLeave={() => setHovered(undefined)}
    >
      <span class="timeline-recorded" style={{ left: percentOf(sinceMs) }} />
      {marks.map(({ at_ms, severity }) => (
        <i key={at_ms} data-tone={severity} style={{ left: percentOf(at_ms) }} />
      ))}
      <span class="timeline-handle" style={{ left: percentOf(shown) }} />
      {ticksOf(period).map((ms) => (
        <span key={ms} class="timeline-tick" style={{ left: percentOf(ms) }}>
          {tickText(ms, period)}
        </span>
      ))}
      <span
        class="timeline-tip"
        data-hovered={hovered !== undefined || undefined}
        style={{ "--at": percentOf(tipMs) }}
      >
        {describe(tipMs, period)}
      </span>
    </div>
  );
}

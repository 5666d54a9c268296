// The strip at the foot of every page, on which the user picks a moment.

import "./timeline.css";
import { useRef, useState } from "preact/hooks";
import {
  announce,
  Button,
  Dialog,
  formatTime,
  fromInputTime,
  moment,
  SelectField,
  setMoment,
  TextField,
  timeZone,
  toast,
  toInputTime,
  useParameter,
  useQuery,
} from "../kit/index.ts";
import type { Period } from "./track.tsx";
import { Track } from "./track.tsx";

const MINUTE_MS = 60_000;
const ranges = {
  "5m": ["5 min", 5 * MINUTE_MS],
  "15m": ["15 min", 15 * MINUTE_MS],
  "1h": ["1 hour", 60 * MINUTE_MS],
  "6h": ["6 hours", 6 * 60 * MINUTE_MS],
  "1d": ["1 day", 24 * 60 * MINUTE_MS],
  "7d": ["7 days", 7 * 24 * 60 * MINUTE_MS],
} as const;
type Range = keyof typeof ranges;

const rangeNames = Object.keys(ranges) as Range[];
const spanOf = (range: Range): number => ranges[range][1];

/** The period ends now, unless the moment is older. It then stays put while the moment is inside. */
function useEnd(atMs: number | null, spanMs: number): number | undefined {
  const end = useRef<number | undefined>(undefined);
  const isInside = (toMs: number): boolean => atMs! >= toMs - spanMs && atMs! <= toMs;
  if (atMs === null) end.current = undefined;
  else if (!isInside(end.current ?? Math.max(Date.now(), atMs))) {
    end.current = atMs + spanMs / 2 < Date.now() ? atMs + spanMs / 2 : undefined;
  }
  return end.current;
}

/** Without a range in the address, a young cluster gets the shortest one that shows its whole life. */
function usePeriod(chosen: Range | undefined, atMs: number | null) {
  const askedMs = spanOf(chosen ?? "1h");
  const endMs = useEnd(atMs, askedMs);
  const { data } = useQuery(
    "getTimeline",
    { span_ms: askedMs, to_ms: endMs },
    { keepsPrevious: true, everyMs: endMs === undefined ? 5_000 : 60_000 },
  );
  const toMs = endMs ?? Math.max(data?.to_ms ?? Date.now(), atMs ?? 0);
  const sinceMs = data?.complete_since_ms ?? null;
  const ageMs =
    data?.is_cut === false && sinceMs !== null && endMs === undefined
      ? toMs - Math.min(sinceMs, atMs ?? Infinity)
      : Infinity;
  const range = chosen ?? rangeNames.find((name) => spanOf(name) >= Math.min(ageMs, askedMs))!;
  const fromMs = toMs - spanOf(range);
  const marks = data?.marks.filter(({ at_ms }) => at_ms >= fromMs && at_ms <= toMs) ?? [];
  const period: Period = { fromMs, toMs, sinceMs, marks, isLive: endMs === undefined };
  return { range, period };
}

function MomentDialog({ onClose }: { readonly onClose: () => void }) {
  const [text, setText] = useState(toInputTime(moment.value ?? Date.now()));
  const [error, setError] = useState<string | undefined>(undefined);
  const submit = (event: Event): void => {
    event.preventDefault();
    const ms = fromInputTime(text);
    if (!(ms >= 0 && ms <= Date.now())) return setError("Enter a complete time in the past.");
    setMoment(ms);
    onClose();
  };
  const hint = timeZone.value === "utc" ? "In UTC." : "In your local time.";
  return (
    <Dialog title="Go to a moment" onClose={onClose}>
      <form class="stack" onSubmit={submit}>
        <TextField
          type="datetime-local"
          label="Time"
          {...{ hint, error }}
          value={text}
          onChange={setText}
        />
        <div class="row buttons">
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" kind="primary">
            Show this moment
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

export function Timeline() {
  const atMs = moment.value;
  const [chosen, setRange] = useParameter("range");
  const [isPicking, setPicking] = useState(false);
  const { range, period } = usePeriod(
    rangeNames.find((name) => name === chosen),
    atMs,
  );
  const step = (direction: -1 | 1): void => {
    const { marks } = period;
    const mark =
      direction < 0
        ? marks.findLast(({ at_ms }) => at_ms < (atMs ?? Infinity))
        : marks.find(({ at_ms }) => at_ms > (atMs ?? Infinity));
    if (mark !== undefined) {
      setMoment(mark.at_ms);
      announce(`${formatTime(mark.at_ms)}, ${mark.sentence}`);
    } else if (direction > 0 && period.isLive) setMoment(null);
    else toast(`No ${direction < 0 ? "earlier" : "later"} change in this range.`, "info");
  };
  const arrow = (path: string) => (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={path} />
    </svg>
  );
  return (
    <section class="timeline" aria-label="Timeline" data-past={atMs !== null || undefined}>
      <SelectField
        label="Range of the timeline"
        hidesLabel
        value={range}
        onChange={setRange}
        options={rangeNames.map((name) => [name, ranges[name][0]] as const)}
      />
      <Track period={period} atMs={atMs} onStep={step} />
      <div class="timeline-steps">
        <Button kind="quiet" isCompact label="Previous change" onClick={() => step(-1)}>
          {arrow("M11.5 3.5L6.5 8l5 4.5M4 3.5v9")}
        </Button>
        <Button kind="quiet" isCompact label="Next change" onClick={() => step(1)}>
          {arrow("M4.5 3.5l5 4.5l-5 4.5M12 3.5v9")}
        </Button>
      </div>
      <Button
        kind="quiet"
        isCompact
        icon="clock"
        label={atMs === null ? "Go to a moment" : `${formatTime(atMs)}: go to another moment`}
        onClick={() => setPicking(true)}
      >
        <span class="timeline-time">{atMs === null ? "Go to" : formatTime(atMs)}</span>
      </Button>
      <Button
        isCompact
        kind={atMs === null ? "quiet" : "primary"}
        onClick={() => setMoment(null)}
        label={atMs === null ? "Now: showing the present" : "Now: return to the present"}
      >
        Now
      </Button>
      {isPicking && <MomentDialog onClose={() => setPicking(false)} />}
    </section>
  );
}

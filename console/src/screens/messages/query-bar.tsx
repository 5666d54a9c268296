// The form above the messages: where to start, which partitions, and the filter.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import {
  asSentence,
  Button,
  fromInputTime,
  SelectField,
  setParameters,
  storedSignal,
  TextField,
  timeZone,
  toInputTime,
  useQuery,
  visibleText,
} from "../../kit/index.ts";
import { FilterHelp } from "./filter-help.tsx";
import type { Selection } from "./selection.ts";
import { parseNatural, parsePartitions } from "./selection.ts";

const RECENT_MAX = 10;
const CHECK_DELAY_MS = 400;
const HOUR_MS = 3_600_000;

const recentFilters = storedSignal<readonly string[]>(
  "recent-filters",
  [],
  (value) => Array.isArray(value) && value.every((each) => typeof each === "string"),
);

const starts = [
  ["newest", "Newest"],
  ["beginning", "Beginning"],
  ["offset", "Offset"],
  ["time", "Time"],
  ["live", "Live tail"],
] as const;

type Draft = Pick<Selection, "from" | "partition" | "filter"> & {
  readonly offset: string;
  readonly time: string;
};

function draftOf({ from, partition, filter, offset, timeMs }: Selection): Draft {
  return {
    from,
    partition,
    filter,
    offset: `${offset ?? 0}`,
    time: toInputTime(timeMs ?? Date.now() - HOUR_MS),
  };
}

function errorsOf({ from, offset, time, partition }: Draft) {
  return {
    offset: from === "offset" && parseNatural(offset) === undefined ? "Enter a number." : undefined,
    time: from === "time" && !(fromInputTime(time) >= 0) ? "Enter a date and time." : undefined,
    partition: parsePartitions(partition) === undefined ? "Try 0-3, 7." : undefined,
  };
}

/** Asks the server about the filter once the user pauses typing. */
function useFilterError(filter: string): string | undefined {
  const [settled, setSettled] = useState(filter);
  useLayoutEffect(() => {
    const timer = setTimeout(() => setSettled(filter), CHECK_DELAY_MS);
    return () => clearTimeout(timer);
  }, [filter]);
  const isDue = settled === filter && filter.trim() !== "";
  const error = useQuery("checkFilter", isDue ? { filter } : null, { everyMs: Infinity }).data
    ?.error;
  return error
    ? visibleText(`At character ${error.position + 1}: ${asSentence(error.message)}`)
    : undefined;
}

function apply(draft: Draft): void {
  const { from } = draft;
  const filter = draft.filter.trim();
  if (filter !== "")
    recentFilters.value = [...new Set([filter, ...recentFilters.value])].slice(0, RECENT_MAX);
  const parameters = {
    from: from === "newest" ? null : from,
    offset: from === "offset" ? parseNatural(draft.offset) : null,
    time: from === "time" ? fromInputTime(draft.time) : null,
    partition: draft.partition.trim() || null,
    filter: filter || null,
    open: null,
  };
  setParameters(parameters, { replaces: false });
}

function FilterField(props: {
  value: string;
  error: string | undefined;
  onChange: (value: string) => void;
}) {
  const [showsHelp, setShowsHelp] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  const pick = (filter: string): void => {
    props.onChange(filter);
    setShowsHelp(false);
    requestAnimationFrame(() => input.current?.focus());
  };
  return (
    <div class="query-filter">
      <TextField
        {...props}
        label="Filter"
        isCode
        placeholder={'any text, or value.total > 100 and key startsWith "de-"'}
        suggestions={recentFilters.value}
        inputRef={input}
      />
      <Button
        kind="quiet"
        isCompact
        icon="help"
        label="Filter examples"
        onClick={() => setShowsHelp(true)}
      />
      {showsHelp && <FilterHelp onPick={pick} onClose={() => setShowsHelp(false)} />}
    </div>
  );
}

/** `onSearch` is called on each submit, because the same search can have new results. */
export function QueryBar({
  selection,
  onSearch,
}: {
  readonly selection: Selection;
  readonly onSearch: () => void;
}) {
  const [draft, setDraft] = useState(() => draftOf(selection));
  const { from, offset, timeMs, partition, filter } = selection;
  useLayoutEffect(
    () => setDraft(draftOf(selection)),
    [from, offset, timeMs, partition, filter, timeZone.value],
  );
  const errors = { ...errorsOf(draft), filter: useFilterError(draft.filter) };
  const field = (name: keyof typeof errors) => ({
    value: draft[name],
    error: errors[name],
    onChange: (value: string) => setDraft({ ...draft, [name]: value }),
  });
  const search = (next: Draft): void => {
    setDraft(next);
    if (errors.filter !== undefined || Object.values(errorsOf(next)).some(Boolean)) return;
    apply(next);
    onSearch();
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    search(draft);
  };
  const isLive = from === "live";
  return (
    <form class="query" role="search" aria-label="Messages" noValidate onSubmit={submit}>
      <SelectField
        label="From"
        value={draft.from}
        options={starts}
        onChange={(from) => search({ ...draft, from })}
      />
      {draft.from === "offset" && <TextField label="Offset" {...field("offset")} />}
      {draft.from === "time" && (
        <TextField
          label={timeZone.value === "utc" ? "Time (UTC)" : "Time"}
          type="datetime-local"
          {...field("time")}
        />
      )}
      <TextField label="Partitions" placeholder="all" {...field("partition")} />
      <FilterField {...field("filter")} />
      <div class="row query-buttons">
        <Button type="submit" kind="primary">
          Search
        </Button>
        <Button
          icon="play"
          isPressed={isLive}
          onClick={() => search({ ...draft, from: isLive ? "newest" : "live" })}
        >
          Live tail
        </Button>
      </div>
    </form>
  );
}

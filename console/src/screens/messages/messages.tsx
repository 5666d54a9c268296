// A topic's Messages tab: a search through its records, or the live tail.

import "./messages.css";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import {
  Button,
  Empty,
  formatCount,
  formatDuration,
  formatNumber,
  href,
  isPageVisible,
  Progress,
  setParameters,
  useOptionalParameter,
} from "../../kit/index.ts";
import { ListOptions } from "./list-options.tsx";
import { MessageList } from "./message-list.tsx";
import { QueryBar } from "./query-bar.tsx";
import type { ScanState } from "./scan.ts";
import { Scan } from "./scan.ts";
import type { Selection } from "./selection.ts";
import { scanParameters, tailParameters, useSelection } from "./selection.ts";
import type { TailState } from "./tail.ts";
import { Tail } from "./tail.ts";

/** A change of `run` starts over. */
type Props = { readonly selection: Selection; readonly run: string };

function scanSentence({ filter, from }: Selection, state: ScanState): string {
  const { records, matched, scanned, remaining, status, tookMs } = state;
  if (records === undefined) return "";
  if (status === "stopped" && scanned + remaining === 0) return "Stopped.";
  const all = formatCount(scanned + remaining, "record");
  const dropped =
    matched > records.length ? ` The list keeps the last ${formatNumber(records.length)}.` : "";
  if (filter !== "") {
    const searched = status === "complete" ? all : `${formatNumber(scanned)} of ${all}`;
    const took = status === "running" ? "so far" : `in ${formatDuration(Math.round(tookMs))}`;
    return `${formatCount(matched, "match", "matches")}. Searched ${searched} ${took}.${dropped}`;
  }
  const order = from === "newest" ? "newest" : "oldest";
  if (status !== "complete") return `The ${order} ${formatNumber(matched)} of ${all}.${dropped}`;
  return matched === 0
    ? "No records."
    : `${formatCount(matched, "record")}, ${order} first.${dropped}`;
}

function NothingFound({ selection, status }: Pick<Props, "selection"> & Pick<ScanState, "status">) {
  const { topic, filter, from, partition } = selection;
  if (status !== "complete") return <Empty icon="search" title="No matches so far" />;
  if (filter === "" && partition === "" && from !== "offset" && from !== "time") {
    const action = (
      <Button writes href={href(["topics", topic, "produce"])}>
        Produce the first record
      </Button>
    );
    return <Empty title="This topic has no records" action={action} />;
  }
  const action = <Button href={href(["topics", topic])}>Show the newest records</Button>;
  return <Empty icon="search" title="No records match" action={action} />;
}

function SearchResults({ selection, run }: Props) {
  const scan = useMemo(() => new Scan(scanParameters(selection), Number(selection.limit)), [run]);
  useLayoutEffect(() => {
    scan.start();
    return () => scan.stop();
  }, [scan]);
  const state = scan.state.value;
  const isRunning = state.status === "running";
  const isSearching = isRunning && selection.filter !== "";
  const more = selection.filter === "" ? "Load more" : "Continue";
  return (
    <>
      <div class="row messages-status">
        <p role="status" aria-busy={isRunning}>
          {scanSentence(selection, state)}
        </p>
        {state.status !== "complete" && (state.records !== undefined || isSearching) && (
          <Button isCompact onClick={() => (isRunning ? scan.stop() : scan.start())}>
            {isRunning ? "Stop" : more}
          </Button>
        )}
        {isSearching && (
          <Progress label="Search" value={state.scanned} max={state.scanned + state.remaining} />
        )}
        <span class="row messages-options">
          <ListOptions selection={selection} />
        </span>
      </div>
      <MessageList
        key={run}
        selection={selection}
        state={state}
        empty={<NothingFound selection={selection} status={state.status} />}
      />
    </>
  );
}

function tailSentence({ received, skipped, perSecond }: TailState, isPaused: boolean): string {
  const total = formatCount(received + skipped, "new record");
  const rate = isPaused || perSecond === 0 ? "" : `, ${formatNumber(perSecond)} a second`;
  const gaps = skipped === 0 ? "" : ` Skipped ${formatNumber(skipped)} to keep up.`;
  return `${total}${rate}.${gaps}`;
}

function LiveTail({ selection, run }: Props) {
  const tail = useMemo(() => new Tail(tailParameters(selection)), [run]);
  const [isHeld, setHeld] = useState(false);
  const state = tail.state.value;
  // The list pauses while the user reads a record.
  const isReading = useOptionalParameter("open") !== null && state.records !== undefined;
  const isPaused = isHeld || isReading;
  const follows = !isPaused && isPageVisible.value;
  useLayoutEffect(() => (follows ? tail.follow() : undefined), [tail, follows]);
  const toggle = (): void => {
    setHeld(!isPaused);
    setParameters({ open: null });
  };
  const status = isPaused
    ? "Paused"
    : state.error
      ? "Disconnected"
      : state.records
        ? "Live"
        : "Connecting";
  return (
    <>
      <div class="row messages-status">
        <Button isCompact icon={isPaused ? "play" : "pause"} onClick={toggle}>
          {isPaused ? "Resume" : "Pause"}
        </Button>
        <p>
          <strong role="status" class={status === "Live" ? "messages-live" : undefined}>
            {status}.
          </strong>{" "}
          {tailSentence(state, isPaused)}
        </p>
        <span class="row messages-options">
          <ListOptions selection={selection} />
        </span>
      </div>
      <MessageList
        key={run}
        selection={selection}
        state={state}
        empty={
          <Empty icon="clock" title="Waiting for records">
            They appear here as soon as they're written.
          </Empty>
        }
      />
    </>
  );
}

export function MessagesTab({ topic }: { readonly topic: string }) {
  const selection = useSelection(topic);
  const [searches, setSearches] = useState(0);
  const Results = selection.from === "live" ? LiveTail : SearchResults;
  return (
    <div class="messages">
      <QueryBar selection={selection} onSearch={() => setSearches(searches + 1)} />
      <Results selection={selection} run={JSON.stringify([selection, searches])} />
    </div>
  );
}

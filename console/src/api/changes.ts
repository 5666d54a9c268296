// Refreshes the page as soon as the server notices a change in the cluster. Only the window that the
// user last looked at holds the stream. The others rely on polling.

import { effect, signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { markQueriesOutdated } from "./queries.ts";
import { followEvents } from "./streams.ts";
import { isPageVisible } from "./visibility.ts";

const windows = new BroadcastChannel("gofka.changes");
const hasTurn = signal(false);

function takeTurn(): void {
  hasTurn.value = true;
  windows.postMessage("taken");
}

windows.addEventListener("message", () => (hasTurn.value = false));
addEventListener("focus", takeTurn);
effect(() => (isPageVisible.value ? takeTurn() : void (hasTurn.value = false)));

export function useChangeNotices(): void {
  useLayoutEffect(() => {
    if (!hasTurn.value) return undefined;
    const running = new AbortController();
    let wasReachable = true;
    const note = (isReachable: boolean, hasChanged = false): void => {
      if (hasChanged || isReachable !== wasReachable) markQueriesOutdated();
      wasReachable = isReachable;
    };
    void followEvents("watchChanges", {
      signal: running.signal,
      parameters: () => ({}),
      onEvent: ({ is_reachable, changed }) => note(is_reachable, changed.length > 0),
      onFailure: () => note(false),
    });
    return () => running.abort();
  }, [hasTurn.value]);
}

// Watches whether the server and the cluster respond, for the frame's banner.

import { signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import type { ApiFailure } from "./client.ts";
import { refreshQueries, useQuery } from "./queries.ts";

/** Set while the server or the whole cluster is unavailable. */
export const outage = signal<{ sinceMs: number; failure: ApiFailure } | undefined>(undefined);

/** Keeps `outage` up to date, and refreshes the page when one ends. */
export function useOutageWatch(): void {
  const { error, failingSinceMs } = useQuery("getKafkaCluster", {}, { timeoutMs: 5_000 });
  useLayoutEffect(() => {
    const hasEnded = outage.peek() !== undefined && error === undefined;
    outage.value = error?.isTemporary ? { sinceMs: failingSinceMs!, failure: error } : undefined;
    if (hasEnded) refreshQueries();
  }, [error]);
}

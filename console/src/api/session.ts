// The clusters that the server offers, and the user's login on each.

import { computed, effect, signal } from "@preact/signals";
import { clusterName, moment } from "../address/location.ts";
import type { ApiFailure } from "./client.ts";
import { apiEvents, asFailure, call } from "./client.ts";
import type { Session, SessionCluster } from "./operations.ts";

const RETRY_MS = 2_000;

/** Undefined until it's loaded. */
export const session = signal<Session | undefined>(undefined);
export const sessionFailure = signal<ApiFailure | undefined>(undefined);

/** The cluster in the address, by its name or its id. */
export const currentCluster = computed(() =>
  session.value?.clusters.find(({ name, cluster_id }) =>
    [name, cluster_id].includes(clusterName.value),
  ),
);

/** For screens, which are rendered only while the cluster is known. */
export const cluster = computed(() => currentCluster.value ?? session.value!.clusters[0]!);

/** Undefined if the user can write. */
export const whyReadOnly = computed(() => {
  if (currentCluster.value?.is_read_only) return "This cluster is read-only in this console";
  return moment.value === null ? undefined : "Return to the present to make changes";
});

export const canWrite = computed(() => whyReadOnly.value === undefined);

/** An outage of the cluster on the page keeps its screens. The frame's banner reports it. */
function lastKnown(next: SessionCluster): SessionCluster {
  const shown = currentCluster.peek();
  return !next.is_reachable && shown?.name === next.name && shown.is_signed_in ? shown : next;
}

/** Names of the clusters that the user has been signed in to since the page loaded. */
export const wasSignedIn = new Set<string>();
effect(() => {
  if (currentCluster.value?.is_signed_in) wasSignedIn.add(currentCluster.value.name);
});

/** A node can let anonymous users in and accept logins too. The user then has to ask for the form. */
export const wantsSignIn = signal(false);

let timer: number | undefined;
let isLoading = false;

/** Loads the session, and keeps trying while the server or the cluster is unavailable. */
export async function loadSession(): Promise<void> {
  if (isLoading) return;
  isLoading = true;
  clearTimeout(timer);
  try {
    const { clusters } = await call("getSession", {}, undefined, AbortSignal.timeout(20_000));
    session.value = { clusters: clusters.map(lastKnown) };
    sessionFailure.value = undefined;
  } catch (error) {
    sessionFailure.value = asFailure(error);
  }
  isLoading = false;
  const isMissing = session.value?.clusters.some(({ is_reachable }) => !is_reachable);
  const isOwn = sessionFailure.value !== undefined || currentCluster.value?.is_reachable === false;
  if (isOwn || isMissing) timer = setTimeout(retry, isOwn ? RETRY_MS : 5 * RETRY_MS);
}

function retry(): void {
  if (document.hidden) timer = setTimeout(retry, RETRY_MS);
  else void loadSession();
}

apiEvents.addEventListener("unauthorized", () => void loadSession());

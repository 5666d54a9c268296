// The page's address as signals: `/console/CLUSTER/SCREEN/...?PARAMETERS`. All state that a
// colleague should see when they get the link lives here.

import { batch, computed, signal } from "@preact/signals";
import { useMemo } from "preact/hooks";

export type AddressParameters = Readonly<Record<string, string | number | null | undefined>>;

/** For example `/console/`, or `/kafka/console/` behind a proxy. */
const BASE = new URL(document.baseURI).pathname;

const pathname = signal(location.pathname);
const search = signal(location.search);
const parameters = computed(() => new URLSearchParams(search.value));

/** Browsers and proxies remove the segments "", "." and "..", so those get a `~` in front. */
function encodeSegment(name: string | number): string {
  const text = encodeURIComponent(String(name).toWellFormed());
  return /^(?:\.{0,2}$|~)/.test(text) ? `~${text}` : text;
}

function decodeSegment(text: string): string {
  try {
    return decodeURIComponent(text.replace(/^~/, ""));
  } catch {
    return text;
  }
}

const allSegments = computed(() =>
  pathname.value.slice(BASE.length).split("/").filter(Boolean).map(decodeSegment),
);

/** Empty at the console's root. */
export const clusterName = computed(() => allSegments.value[0] ?? "");
/** The path below the cluster. */
export const segments = computed(() => allSegments.value.slice(1));

/** The past moment that the page shows, in milliseconds since 1970. Null: the present. */
export const moment = computed(() => {
  const at = parameters.value.get("at") ?? "";
  return /^\d{1,15}$/.test(at) ? Number(at) : null;
});

/** The span of time that the timeline shows. */
const range = computed(() => parameters.value.get("range"));

function searchOf(values: AddressParameters): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(values)) {
    if (value !== null && value !== undefined) query.set(name, String(value));
  }
  return query.size === 0 ? "" : `?${query}`;
}

export function clusterHref(name: string, path: readonly (string | number)[] = []): string {
  return BASE + [name, ...path].map(encodeSegment).join("/");
}

/** Returns a link to a screen of this cluster. Keeps the moment, unless `values` has `at`. */
export function href(path: readonly (string | number)[], values: AddressParameters = {}): string {
  return (
    clusterHref(clusterName.value, path) +
    searchOf({ at: moment.value, range: range.value, ...values })
  );
}

function readLocation(): void {
  batch(() => {
    pathname.value = location.pathname;
    search.value = location.search;
  });
}

export function navigate(to: string, { replaces = false } = {}): void {
  history[replaces ? "replaceState" : "pushState"](null, "", to);
  if (pathname.peek() !== location.pathname) scrollTo(0, 0);
  readLocation();
}

/** Changes query parameters, and removes those that are null. Adds no history entry by default. */
export function setParameters(changes: AddressParameters, { replaces = true } = {}): void {
  const values = { ...Object.fromEntries(parameters.peek()), ...changes };
  navigate(location.pathname + searchOf(values), { replaces });
}

export function setMoment(ms: number | null): void {
  setParameters({ at: ms === null ? null : Math.round(ms) }, { replaces: moment.peek() !== null });
}

/** Returns null if the parameter is absent. The component renders again when it changes. */
export function useOptionalParameter(name: string): string | null {
  return useMemo(() => computed(() => parameters.value.get(name)), [name]).value;
}

/** Like `useState`, for a query parameter. The address leaves out the `fallback` value. */
export function useParameter(name: string, fallback = ""): [string, (value: string) => void] {
  return [
    useOptionalParameter(name) ?? fallback,
    (value) => setParameters({ [name]: value === fallback ? null : value }),
  ];
}

/** Makes ordinary links to the console's own screens navigate without loading the page again. */
export function followLinks(): void {
  addEventListener("popstate", readLocation);
  addEventListener("click", (event) => {
    const link = (event.target as Element).closest("a");
    const hasModifier = event.metaKey || event.ctrlKey || event.shiftKey || event.altKey;
    if (link === null || hasModifier || event.defaultPrevented) return;
    const isOwn = link.origin === location.origin && link.pathname.startsWith(BASE);
    if (!isOwn || link.target !== "" || link.hasAttribute("download")) return;
    event.preventDefault();
    navigate(link.href, { replaces: link.href === location.href });
  });
}

// The keys that work on every screen: `/` and Ctrl-K search, and Escape goes up to the list.

import { signal } from "@preact/signals";
import { href, navigate, segments } from "../address/location.ts";
import { cluster } from "../api/session.ts";

export const isSearchOpen = signal(false);

export function onShortcut(event: KeyboardEvent): void {
  if (event.defaultPrevented || document.querySelector("dialog[open], :popover-open")) return;
  const isTyping = (event.target as Element).closest("input, textarea, select") !== null;
  const hasControl = event.ctrlKey || event.metaKey;
  if (hasControl ? event.key === "k" : event.key === "/" && !isTyping) {
    event.preventDefault();
    isSearchOpen.value = cluster.value.is_signed_in;
  }
  // Leaving a form would discard what the user has typed.
  const hasForm = document.querySelector("main textarea") !== null;
  if (event.key === "Escape" && !isTyping && !hasForm && segments.value.length > 1) {
    navigate(href(segments.value.slice(0, 1)));
  }
}

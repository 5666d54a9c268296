// Short confirmations in the corner of the page. Screen readers announce them.

import { signal } from "@preact/signals";
import { visibleText } from "./formats.ts";
import { Icon } from "./icon.tsx";
import type { Tone } from "./page.tsx";

const SHOWN_MS = 6_000;
const TOASTS_MAX = 3;

const toasts = signal<readonly { id: number; text: string; tone: Tone }[]>([]);
const announcement = signal("");
let lastId = 0;

export function toast(text: string, tone: Tone = "ok"): void {
  const id = ++lastId;
  toasts.value = [...toasts.value, { id, text, tone }].slice(-TOASTS_MAX);
  setTimeout(() => (toasts.value = toasts.value.filter((each) => each.id !== id)), SHOWN_MS);
}

/** Says something to screen readers only. */
export function announce(text: string): void {
  announcement.value = text;
}

export function Toasts() {
  return (
    <div class="toasts" aria-live="polite">
      <span class="unseen">{announcement.value}</span>
      {toasts.value.map(({ id, text, tone }) => (
        <div key={id} class="notice" data-tone={tone}>
          <Icon name={tone} />
          <div>{visibleText(text)}</div>
        </div>
      ))}
    </div>
  );
}

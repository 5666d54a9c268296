// The user's preferences. They're kept in the browser, and shared by its tabs.

import type { Signal } from "@preact/signals";
import { effect, signal } from "@preact/signals";

/** Returns a signal that's saved under `name`. Without storage, it lasts until the page closes. */
export function storedSignal<T>(
  name: string,
  fallback: T,
  isValid: (value: unknown) => boolean,
): Signal<T> {
  const key = `gofka.${name}`;
  const read = (): T => {
    try {
      const value: unknown = JSON.parse(localStorage.getItem(key) ?? "null");
      return isValid(value) ? (value as T) : fallback;
    } catch {
      return fallback;
    }
  };
  const stored = signal(read());
  addEventListener("storage", (event) => {
    if (event.key === key) stored.value = read();
  });
  stored.subscribe((value) => {
    try {
      localStorage.setItem(key, JSON.stringify(value));
    } catch {
      // The browser blocks storage, or it's full.
    }
  });
  return stored;
}

function storedChoice<const T extends string>(name: string, choices: readonly T[]): Signal<T> {
  return storedSignal(name, choices[0]!, (value) => choices.includes(value as T));
}

export const theme = storedChoice("theme", ["system", "light", "dark"]);
export const timeZone = storedChoice("time-zone", ["local", "utc"]);

const darkSystem = matchMedia("(prefers-color-scheme: dark)");
/** For code that draws on a canvas, and so must redraw when the colors change. */
export const isSystemDark = signal(darkSystem.matches);
darkSystem.addEventListener("change", ({ matches }) => (isSystemDark.value = matches));

effect(() => void (document.documentElement.dataset.theme = theme.value));

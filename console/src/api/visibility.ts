// A hidden tab doesn't poll and holds no stream. Browsers allow only six connections to a host, and
// all its tabs share them.

import { signal } from "@preact/signals";

export const isPageVisible = signal(!document.hidden);

document.addEventListener("visibilitychange", () => (isPageVisible.value = !document.hidden));

// The changelog's part of a release: what was unreleased gets the version and its day.

const OPEN = "## Unreleased\n";

/** The changelog with its open section closed, and an empty one before it; undefined: nothing stands in it. */
export function closeSection(text: string, version: string, day: string): string | undefined {
  const at = text.indexOf(OPEN);
  if (at < 0) return undefined;
  const after = text.slice(at + OPEN.length);
  const end = after.search(/^## /m);
  if ((end < 0 ? after : after.slice(0, end)).trim() === "") return undefined;
  return `${text.slice(0, at)}${OPEN}\n## ${version} (${day})\n${after}`;
}

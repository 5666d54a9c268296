// Updates the changelog for a release: the "Unreleased" section gets a version and a date.

const OPEN = "## Unreleased\n";

/**
 * Returns the updated changelog with a new, empty "Unreleased" section, or undefined if there is
 * nothing to release.
 */
export function closeSection(text: string, version: string, day: string): string | undefined {
  const at = text.indexOf(OPEN);
  if (at < 0) return undefined;
  const after = text.slice(at + OPEN.length);
  const end = after.search(/^## /m);
  if ((end < 0 ? after : after.slice(0, end)).trim() === "") return undefined;
  return `${text.slice(0, at)}${OPEN}\n## ${version} (${day})\n${after}`;
}

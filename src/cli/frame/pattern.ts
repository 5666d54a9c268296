/** Matches names and shell-style patterns with `*` and `?`. An empty list matches everything. */
export function patternOf(words: readonly string[]): (name: string) => boolean {
  if (words.length === 0) return () => true;
  const exact = new Set(words);
  const patterns = words.filter(isPattern).map((word) => {
    // Collapse runs of `*` to avoid catastrophic backtracking on long names.
    const text = word
      .replace(/[\\^$.|+()[\]{}]/g, "\\$&")
      .replace(/\*+/g, ".*")
      .replaceAll("?", ".");
    return new RegExp(`^${text}$`, "s");
  });
  return (name) => exact.has(name) || patterns.some((pattern) => pattern.test(name));
}

export function isPattern(word: string): boolean {
  return /[*?]/.test(word);
}

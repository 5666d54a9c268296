// Names with `*` for any letters and `?` for one, as in a shell.

/** Whether a name is one of these or fits one of them; without any all do. */
export function patternOf(words: readonly string[]): (name: string) => boolean {
  if (words.length === 0) return () => true;
  const exact = new Set(words);
  const patterns = words.filter(isPattern).map((word) => {
    // Several stars are one, or a long name would be tried in ever more ways.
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

// Suggests the name that a user probably meant ("did you mean ...?").

/** Minimum length for a prefix or suffix to match. */
const PART_LENGTH = 3;

/** Returns undefined if no name is close enough. Ignores case and punctuation. */
export function nearestName(name: string, known: readonly string[]): string | undefined {
  const wanted = bare(name.slice(0, 100));
  let best: string | undefined;
  let bestDistance = Math.min(wanted.length, Math.max(2, Math.floor(wanted.length / 4)) + 1);
  for (const candidate of known) {
    const distance = distanceTo(wanted, bare(candidate));
    if (distance >= bestDistance) continue;
    best = candidate;
    bestDistance = distance;
  }
  return best;
}

function bare(name: string): string {
  return name.toLowerCase().replace(/[^\p{L}\d]/gu, "");
}

/** Edit distance, except that a prefix or suffix of the other name is one edit away. */
function distanceTo(wanted: string, known: string): number {
  const distance = editDistance(wanted, known);
  const [short, long] = wanted.length < known.length ? [wanted, known] : [known, wanted];
  const isPart = short.length >= PART_LENGTH && (long.startsWith(short) || long.endsWith(short));
  return isPart ? Math.min(1, distance) : distance;
}

/** Levenshtein distance, one row at a time. */
export function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      next.push(Math.min(replaced, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1));
    }
    row = next;
  }
  return row[b.length] ?? 0;
}

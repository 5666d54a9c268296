// Formats numbers, sizes, durations and users' text. A missing value becomes a dash.

type Figure = number | null | undefined;

const MISSING = "–";
const SIZE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
const TIME_UNITS = [
  ["d", 86_400],
  ["h", 3_600],
  ["min", 60],
  ["s", 1],
] as const;

const isKnown = (value: Figure): value is number => Number.isFinite(value);

/** `1,204,331`, `4.13`. Setting up `Intl.NumberFormat` would delay the first view. */
export function formatNumber(value: Figure): string {
  if (!isKnown(value)) return MISSING;
  if (Math.abs(value) < 100) return `${Number(value.toPrecision(3))}`;
  return `${Math.round(value)}`.replace(/\B(?=(?:\d{3})+$)/g, ",");
}

/** `1.2M`, for axes and other tight places. */
export function formatCompact(value: Figure): string {
  if (!isKnown(value)) return MISSING;
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, Math.abs(value))) / 3));
  return formatNumber(value / 1_000 ** power) + ["", "k", "M", "B", "T"][power]!;
}

/** `1 topic`, `1,204 topics`. */
export function formatCount(count: number, noun: string, plural = `${noun}s`): string {
  return `${formatNumber(count)} ${count === 1 ? noun : plural}`;
}

/** `1.83 TiB`. */
export function formatBytes(bytes: Figure): string {
  if (!isKnown(bytes)) return MISSING;
  const power = Math.min(5, Math.floor(Math.log2(Math.max(1, Math.abs(bytes))) / 10));
  return `${formatNumber(bytes / 1_024 ** power)} ${SIZE_UNITS[power]!}`;
}

/** `38 ms`, `6 min 12 s`, `7 d`: the two largest units. */
export function formatDuration(ms: Figure): string {
  if (!isKnown(ms)) return MISSING;
  if (ms < 1_000) return `${formatNumber(ms)} ms`;
  if (ms < 10_000) return `${formatNumber(Math.round(ms / 100) / 10)} s`;
  const seconds = Math.round(ms / 1_000);
  const index = TIME_UNITS.findIndex(([, size]) => seconds >= size);
  const [unit, size] = TIME_UNITS[index]!;
  const [nextUnit, nextSize = 1] = TIME_UNITS[index + 1] ?? [];
  const rest = Math.floor((seconds % size) / nextSize);
  const first = `${formatNumber(Math.floor(seconds / size))} ${unit}`;
  return rest === 0 ? first : `${first} ${rest} ${nextUnit!}`;
}

/** `0-3, 7`. */
export function formatRanges(numbers: readonly number[]): string {
  const ranges: [number, number][] = [];
  for (const number of numbers.toSorted((a, b) => a - b)) {
    const last = ranges.at(-1);
    if (last !== undefined && number <= last[1] + 1) last[1] = number;
    else ranges.push([number, number]);
  }
  return ranges.map(([from, to]) => (from === to ? from : `${from}-${to}`)).join(", ");
}

/** Parses `0-3, 7`. Returns undefined for other text, and for more than `countMax` numbers. */
export function parseRanges(text: string, countMax: number): number[] | undefined {
  const numbers = new Set<number>();
  for (const range of text.split(/[\s,]+/).filter(Boolean)) {
    const [, first, last = first] = /^(\d{1,9})(?:-(\d{1,9}))?$/.exec(range) ?? [];
    if (first === undefined || Number(last) < Number(first)) return undefined;
    for (let number = Number(first); number <= Number(last); number++) {
      if (numbers.add(number).size > countMax) return undefined;
    }
  }
  return [...numbers];
}

/** Quotes text for a shell command, unless it's a plain word. */
export function shellWord(text: string): string {
  return /^\w[\w.:-]*$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

/** The API's messages start in lower case and have no period. */
export function asSentence(message: string): string {
  return message.charAt(0).toUpperCase() + message.slice(1) + (/[.?!]$/.test(message) ? "" : ".");
}

/** Control characters but tab and newline, and characters that hide or reorder text. */
const invisible = /(?![\t\n])[\p{Cc}\p{Bidi_Control}\u200b\u2028\u2029\u2060\ufeff]/gu;

/** Replaces invisible characters with `\u202e` and the like, so text can't disguise itself. */
export function visibleText(text: string): string {
  return text.replace(
    invisible,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

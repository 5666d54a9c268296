// Character sets with one entry per ASCII character, and one for all other characters together.
// Topic names are ASCII. In other names, a wildcard matches non-ASCII characters, but a non-ASCII
// literal matches nothing.

export const ALPHABET_SIZE = 129;
const OTHERS = ALPHABET_SIZE - 1;
const LAST_CODE_POINT = 0x10_ffff;

/** Returns a character's index in a set. */
export function placeIn(charCode: number): number {
  return Math.min(charCode, OTHERS);
}

/** Indexed by character code. 1 means that the character is in the set. */
export type CharacterSet = Uint8Array;

export function setOf(holds: (character: string) => boolean): CharacterSet {
  return Uint8Array.from({ length: ALPHABET_SIZE }, (_, code) =>
    code < OTHERS && holds(String.fromCharCode(code)) ? 1 : 0,
  );
}

export const everything: CharacterSet = new Uint8Array(ALPHABET_SIZE).fill(1);

/** Returns a set of one character. The set is empty for a non-ASCII character. */
export function single(codePoint: number): CharacterSet {
  return range(codePoint, codePoint);
}

export function range(first: number, last: number): CharacterSet {
  const end = last >= LAST_CODE_POINT ? ALPHABET_SIZE : Math.min(last + 1, OTHERS);
  return new Uint8Array(ALPHABET_SIZE).fill(1, first, end);
}

export function negated(set: CharacterSet): CharacterSet {
  return set.map((mark) => 1 - mark);
}

export function union(sets: readonly CharacterSet[]): CharacterSet {
  const all = new Uint8Array(ALPHABET_SIZE);
  for (const set of sets) set.forEach((mark, code) => (all[code]! |= mark));
  return all;
}

/** Adds both cases of every letter in the set. */
export function folded(set: CharacterSet): CharacterSet {
  const both = set.slice();
  for (let upper = 0x41; upper <= 0x5a; upper++) {
    const mark = set[upper]! | set[upper + 0x20]!;
    both[upper] = mark;
    both[upper + 0x20] = mark;
  }
  return both;
}

export const wordCharacters = setOf((character) => /\w/.test(character));

/** `\d`, `\s` and `\w`. */
export const perlClasses: ReadonlyMap<string, CharacterSet> = new Map([
  ["d", setOf((character) => /\d/.test(character))],
  ["s", setOf((character) => /[\t\n\f\r ]/.test(character))],
  ["w", wordCharacters],
]);

/** POSIX classes, such as `[:alpha:]`. */
export const posixClasses: ReadonlyMap<string, CharacterSet> = new Map(
  (
    [
      ["alnum", /[0-9A-Za-z]/],
      ["alpha", /[A-Za-z]/],
      ["ascii", /[^]/],
      ["blank", /[\t ]/],
      ["cntrl", /[^\x20-\x7e]/],
      ["digit", /[0-9]/],
      ["graph", /[!-~]/],
      ["lower", /[a-z]/],
      ["print", /[ -~]/],
      ["punct", /[!-/:-@[-`{-~]/],
      ["space", /[\t\n\v\f\r ]/],
      ["upper", /[A-Z]/],
      ["word", /\w/],
      ["xdigit", /[0-9A-Fa-f]/],
    ] as const
  ).map(([name, characters]) => [name, setOf((character) => characters.test(character))]),
);

/** Returns the Unicode category or script for `\p{name}`, or undefined if it's unknown. */
export function unicodeClass(name: string): CharacterSet | undefined {
  if (name === "Any") return everything;
  if (!/^[A-Za-z_]+$/.test(name)) return undefined;
  for (const property of ["gc", "sc"]) {
    try {
      const characters = new RegExp(`\\p{${property}=${name}}`, "u");
      return setOf((character) => characters.test(character));
    } catch {
      // Not a category, so try it as a script.
    }
  }
  return undefined;
}

// Sets of characters: one mark for each of the 128 of ASCII, and one for all others together. Topics are named in ASCII
// only. In other names, what stands for anything matches the others as well; one of them by itself matches nothing.

export const ALPHABET_SIZE = 129;
const OTHERS = ALPHABET_SIZE - 1;
const LAST_CODE_POINT = 0x10_ffff;

/** Where a set has its mark for a character. */
export function placeIn(charCode: number): number {
  return Math.min(charCode, OTHERS);
}

/** By character code: 1 is in, 0 is not. */
export type CharacterSet = Uint8Array;

export function setOf(holds: (character: string) => boolean): CharacterSet {
  return Uint8Array.from({ length: ALPHABET_SIZE }, (_, code) =>
    code < OTHERS && holds(String.fromCharCode(code)) ? 1 : 0,
  );
}

export const everything: CharacterSet = new Uint8Array(ALPHABET_SIZE).fill(1);

/** One character, or none when it lies outside the alphabet. */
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

/** With every letter in both its cases. */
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

/** `\d` and the like. */
export const perlClasses: ReadonlyMap<string, CharacterSet> = new Map([
  ["d", setOf((character) => /\d/.test(character))],
  ["s", setOf((character) => /[\t\n\f\r ]/.test(character))],
  ["w", wordCharacters],
]);

/** `[:alpha:]` and the like. */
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

/** `\p{name}`: a general category or a script of Unicode; undefined when there is no such thing. */
export function unicodeClass(name: string): CharacterSet | undefined {
  if (name === "Any") return everything;
  if (!/^[A-Za-z_]+$/.test(name)) return undefined;
  for (const property of ["gc", "sc"]) {
    try {
      const characters = new RegExp(`\\p{${property}=${name}}`, "u");
      return setOf((character) => characters.test(character));
    } catch {
      // No such category; it may be a script.
    }
  }
  return undefined;
}

// A Map with string keys and range reads. The sorted index is built on the first range read, since
// most stores never need it, and is split into short pieces so that inserts stay cheap.

const PIECE_KEYS_MAX = 512;

export type TextRange = {
  /** Inclusive. */
  readonly from?: string | undefined;
  /** Exclusive. */
  readonly to?: string | undefined;
  readonly isDescending?: boolean | undefined;
};

export class SortedMap<V> implements Iterable<[string, V]> {
  readonly #values = new Map<string, V>();
  /** No piece is empty, unless it's the only one. */
  #pieces: string[][] | undefined;

  get size(): number {
    return this.#values.size;
  }

  get(key: string): V | undefined {
    return this.#values.get(key);
  }

  /** Iterates in insertion order. */
  [Symbol.iterator](): IterableIterator<[string, V]> {
    return this.#values.entries();
  }

  set(key: string, value: V): void {
    const before = this.#values.size;
    this.#values.set(key, value);
    if (this.#pieces !== undefined && this.#values.size > before) this.#insert(this.#pieces, key);
  }

  delete(key: string): void {
    if (this.#values.delete(key) && this.#pieces !== undefined) this.#remove(this.#pieces, key);
  }

  /** Returns at most `countMax` entries, in the range's direction. */
  range({ from, to, isDescending = false }: TextRange, countMax = Infinity): [string, V][] {
    const pieces = (this.#pieces ??= piecesOf([...this.#values.keys()].sort()));
    const found: [string, V][] = [];
    const step = isDescending ? -1 : 1;
    const start = isDescending ? to : from;
    const outermost = isDescending ? pieces.length - 1 : 0;
    let next = start === undefined ? outermost : pieceOf(pieces, start);
    for (let piece = pieces[next]; piece !== undefined; piece = pieces[next]) {
      next += step;
      const first = from === undefined ? 0 : firstNotBelow(piece, from);
      const end = to === undefined ? piece.length : firstNotBelow(piece, to);
      for (let at = isDescending ? end - 1 : first; at >= first && at < end; at += step) {
        if (found.length >= countMax) return found;
        const key = piece[at]!;
        found.push([key, this.#values.get(key)!]);
      }
      const isPast = isDescending ? first > 0 : end < piece.length;
      if (isPast) break;
    }
    return found;
  }

  #insert(pieces: string[][], key: string): void {
    const at = pieceOf(pieces, key);
    const piece = pieces[at]!;
    piece.splice(firstNotBelow(piece, key), 0, key);
    if (piece.length <= PIECE_KEYS_MAX) return;
    // Split the last piece at its end, so that ascending inserts leave full pieces.
    const isLast = at === pieces.length - 1;
    pieces.splice(at + 1, 0, piece.splice(isLast ? PIECE_KEYS_MAX - 1 : PIECE_KEYS_MAX >>> 1));
  }

  #remove(pieces: string[][], key: string): void {
    const at = pieceOf(pieces, key);
    const piece = pieces[at]!;
    piece.splice(firstNotBelow(piece, key), 1);
    if (piece.length === 0 && pieces.length > 1) pieces.splice(at, 1);
  }
}

function piecesOf(keys: readonly string[]): string[][] {
  const pieces: string[][] = [];
  const length = PIECE_KEYS_MAX >>> 1;
  for (let at = 0; at < keys.length; at += length) pieces.push(keys.slice(at, at + length));
  return pieces.length === 0 ? [[]] : pieces;
}

/** Index of the last piece that starts at or before the key, or 0. */
function pieceOf(pieces: readonly string[][], key: string): number {
  let low = 0;
  let high = pieces.length;
  while (high - low > 1) {
    const middle = (low + high) >>> 1;
    if (pieces[middle]![0]! <= key) low = middle;
    else high = middle;
  }
  return low;
}

function firstNotBelow(keys: readonly string[], key: string): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (keys[middle]! < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

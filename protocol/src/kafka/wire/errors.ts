// Errors for malformed input (decoding) and for values that can't be represented (encoding).

/** Malformed bytes. Closes the connection, but never stops the node. */
export class WireError extends Error {
  override readonly name = "WireError";
  /** The problem, without its location. */
  readonly what: string;
  /** Byte position at which the problem was detected. */
  readonly position: number;
  /** Message, version and field path: `FetchRequest v12 topics[3].partitions[0].fetchOffset`. */
  readonly where: string;

  constructor(what: string, position: number, where = "") {
    super(`${where === "" ? "" : `${where}: `}${what} (at byte ${position})`);
    this.what = what;
    this.position = position;
    this.where = where;
  }

  /** Returns a copy of the error with its location filled in. */
  within(where: string): WireError {
    return new WireError(this.what, this.position, where);
  }
}

/** A value that can't be encoded in the message. */
export class DraftError extends Error {
  override readonly name = "DraftError";
  readonly what: string;
  readonly where: string;
  /** True if the field exists, but not in this version. */
  readonly isOfOtherVersion: boolean;

  constructor(what: string, where = "", isOfOtherVersion = false) {
    super(where === "" ? what : `${where}: ${what}`);
    this.what = what;
    this.where = where;
    this.isOfOtherVersion = isOfOtherVersion;
  }

  /** Returns a copy of the error with its location filled in. */
  within(where: string): DraftError {
    return new DraftError(this.what, where, this.isOfOtherVersion);
  }
}

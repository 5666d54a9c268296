// The result of an operation that can fail for external reasons: a disk, a peer, a deadline. Faults
// are plain data, so they can cross threads as msgpack, and the types force callers to handle them.

/** Why an operation failed. System errors use the errno name. */
export type FaultCode =
  | "timeout" // no reply before the deadline; the operation may still have happened
  | "mailboxFull" // the receiver's mailbox is full; the operation didn't happen
  | "stopped" // the receiver or its worker stopped before replying
  | "noSuchActor" // there is no actor at that address
  | "EIO"
  | "ENOSPC"
  | "ENOENT"
  | "EEXIST"
  | "EACCES"
  | "EROFS"
  | "EMFILE"
  | "EAGAIN" // out of memory or interrupted; the operation didn't happen
  | "ENOTEMPTY"
  | "EINVAL"
  | "EADDRINUSE"
  | "EADDRNOTAVAIL"
  | "ECONNREFUSED"
  | "ECONNRESET"
  | "EPIPE"
  | "corrupt" // the bytes don't match their checksum or header
  | "tooLarge" // the result would exceed the caller's limit
  | "refused"; // the other side rejected the request; `detail` says why

export type Fault = { readonly ok: false; readonly fault: FaultCode; readonly detail: string };
export type Success<T> = { readonly ok: true; readonly value: T };
export type Outcome<T> = Success<T> | Fault;

export function success<T>(value: T): Success<T> {
  return { ok: true, value };
}

export function failure(fault: FaultCode, detail: string): Fault {
  return { ok: false, fault, detail };
}

/**
 * Propagates a fault through the generators of one routine. The runtime converts it back to a plain
 * `Fault` when the routine ends, so it never crosses a mailbox.
 */
export class FaultRaised extends Error {
  override readonly name = "FaultRaised";
  readonly fault: Fault;
  constructor(fault: Fault) {
    super(`${fault.fault}: ${fault.detail}`);
    this.fault = fault;
  }
}

/** Returns the value, or throws the fault. Use it only inside routines. */
export function need<T>(outcome: Outcome<T>): T {
  if (outcome.ok) return outcome.value;
  throw new FaultRaised(outcome);
}

// Keeps operations on a path in submission order while some of them run in the thread pool. Only
// reads may overtake writes, since callers never read past what has been acknowledged.

import type { DiskRequest } from "./ports.ts";

type Kind = "write" | "names";
type BlockedRequest = { readonly request: DiskRequest; readonly run: () => void };

export function pathsOf({ args }: DiskRequest): readonly string[] {
  return "path" in args ? [args.path] : [args.from, args.to];
}

/** Also true if one path contains the other, because renaming a directory moves its content. */
function areRelated(one: string, other: string): boolean {
  return one === other || one.startsWith(`${other}/`) || other.startsWith(`${one}/`);
}

/** Whether a request must wait for any of the earlier ones. */
export function mustFollow(
  request: DiskRequest,
  earlier: readonly { readonly request: DiskRequest }[],
): boolean {
  const isRead = request.operation === "read";
  const paths = pathsOf(request);
  return earlier.some(({ request: other }) => {
    if (isRead && (other.operation === "write" || other.operation === "read")) return false;
    return pathsOf(other).some((path) => isAmong(path, paths));
  });
}

export class PathOrder {
  /** Paths with an operation in the thread pool. */
  readonly #inFlight = new Map<string, Kind>();
  /** Blocked requests, in submission order. */
  readonly #waiting: BlockedRequest[] = [];

  /** True if no request would have to wait. */
  get isIdle(): boolean {
    return this.#inFlight.size === 0 && this.#waiting.length === 0;
  }

  /** Returns true if the request must wait, in which case `run` is called later. */
  delay(request: DiskRequest, run: () => void): boolean {
    if (!this.#isHeldUp(request, this.#waiting)) return false;
    this.#waiting.push({ request, run });
    return true;
  }

  /** Marks the paths as busy. Call the returned function to release them. */
  begin(paths: readonly string[], kind: Kind): () => void {
    for (const path of paths) this.#inFlight.set(path, kind);
    return () => {
      for (const path of paths) this.#inFlight.delete(path);
    };
  }

  /** Runs the unblocked requests. Any requests that they submit queue behind the rest. */
  runWaiting(): void {
    const waiting = this.#waiting;
    for (let at = 0; at < waiting.length;) {
      if (this.#isHeldUp(waiting[at]!.request, waiting.slice(0, at))) at += 1;
      else waiting.splice(at, 1)[0]!.run();
    }
  }

  #isHeldUp(request: DiskRequest, earlier: readonly BlockedRequest[]): boolean {
    const isRead = request.operation === "read";
    const paths = pathsOf(request);
    for (const [path, kind] of this.#inFlight) {
      if (kind === "write" ? !isRead && paths.includes(path) : isAmong(path, paths)) return true;
    }
    return mustFollow(request, earlier);
  }
}

function isAmong(path: string, paths: readonly string[]): boolean {
  return paths.some((other) => areRelated(path, other));
}

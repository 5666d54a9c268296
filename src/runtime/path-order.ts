// Keeps operations on a path in submission order while some of them run in the thread pool. Only
// reads may overtake writes, since callers never read past what has been acknowledged.

import type { DiskRequest } from "./ports.ts";

type Kind = "write" | "names";
type BlockedRequest = {
  readonly request: DiskRequest;
  readonly run: () => void;
  hasRun: boolean;
  /**
   * Checks the one operation that was last found in the way. Comparing every request with all others
   * after each operation would stall a worker for minutes when it creates 1,000 partitions.
   */
  isStillHeldUp: () => boolean;
};

export function pathsOf({ args }: DiskRequest): readonly string[] {
  return "path" in args ? [args.path] : [args.from, args.to];
}

/** Also true if one path contains the other, because renaming a directory moves its content. */
function areRelated(one: string, other: string): boolean {
  if (one.length > other.length) return areRelated(other, one);
  return (one.length === other.length || other[one.length] === "/") && other.startsWith(one);
}

/** Whether a request must wait for any of the earlier ones. */
export function mustFollow(
  request: DiskRequest,
  earlier: readonly { readonly request: DiskRequest }[],
): boolean {
  return earlier.some((other) => conflict(request, other.request));
}

function conflict(request: DiskRequest, earlier: DiskRequest): boolean {
  const mayOvertake = earlier.operation === "write" || earlier.operation === "read";
  if (request.operation === "read" && mayOvertake) return false;
  const paths = pathsOf(request);
  return pathsOf(earlier).some((path) => isAmong(path, paths));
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
    const isStillHeldUp = this.#obstacleOf(request, this.#waiting.length);
    if (isStillHeldUp === undefined) return false;
    this.#waiting.push({ request, run, hasRun: false, isStillHeldUp });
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
      const blocked = waiting[at]!;
      const obstacle = blocked.isStillHeldUp()
        ? blocked.isStillHeldUp
        : this.#obstacleOf(blocked.request, at);
      if (obstacle === undefined) {
        waiting.splice(at, 1);
        blocked.hasRun = true;
        blocked.run();
      } else {
        blocked.isStillHeldUp = obstacle;
        at += 1;
      }
    }
  }

  /** Returns a check for an operation that the request must wait for, if there's one. */
  #obstacleOf(request: DiskRequest, earlierCount: number): (() => boolean) | undefined {
    // The latest earlier request is the last to get out of the way.
    for (let at = earlierCount - 1; at >= 0; at--) {
      const earlier = this.#waiting[at]!;
      if (conflict(request, earlier.request)) return () => !earlier.hasRun;
    }
    const isRead = request.operation === "read";
    const paths = pathsOf(request);
    for (const [path, kind] of this.#inFlight) {
      if (kind === "write" ? !isRead && paths.includes(path) : isAmong(path, paths)) {
        return () => this.#inFlight.get(path) === kind;
      }
    }
    return undefined;
  }
}

function isAmong(path: string, paths: readonly string[]): boolean {
  return paths.some((other) => areRelated(path, other));
}

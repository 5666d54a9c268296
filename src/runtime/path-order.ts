// The order of operations on one path: they take effect as they were submitted, though some are under way
// in the thread pool. Reads alone pass writes: nobody reads behind what has been answered.

import type { DiskRequest } from "./ports.ts";

type Kind = "write" | "names";
type Waiting = { readonly request: DiskRequest; readonly run: () => void };

export function pathsOf({ args }: DiskRequest): readonly string[] {
  return "path" in args ? [args.path] : [args.from, args.to];
}

/** Also when one is the directory of the other: renamed, it takes along what is in it. */
function areRelated(one: string, other: string): boolean {
  return one === other || one.startsWith(`${other}/`) || other.startsWith(`${one}/`);
}

/** Whether a request has to wait for one of those that were submitted before it. */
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
  /** What the pool works at. */
  readonly #underWay = new Map<string, Kind>();
  /** What was asked of the same paths meanwhile, in order. */
  readonly #waiting: Waiting[] = [];

  /** Nothing is under way, so that no request has to wait. */
  get isIdle(): boolean {
    return this.#underWay.size === 0 && this.#waiting.length === 0;
  }

  /** Whether a request has to wait for what came before it: `run` is called when it is its turn. */
  delay(request: DiskRequest, run: () => void): boolean {
    if (!this.#isHeldUp(request, this.#waiting)) return false;
    this.#waiting.push({ request, run });
    return true;
  }

  /** The paths are being worked at. To be called when they are not any more. */
  begin(paths: readonly string[], kind: Kind): () => void {
    for (const path of paths) this.#underWay.set(path, kind);
    return () => {
      for (const path of paths) this.#underWay.delete(path);
    };
  }

  /** Who is run may ask for more, which then waits behind all that do. */
  runWaiting(): void {
    const waiting = this.#waiting;
    for (let at = 0; at < waiting.length;) {
      if (this.#isHeldUp(waiting[at]!.request, waiting.slice(0, at))) at += 1;
      else waiting.splice(at, 1)[0]!.run();
    }
  }

  #isHeldUp(request: DiskRequest, earlier: readonly Waiting[]): boolean {
    const isRead = request.operation === "read";
    const paths = pathsOf(request);
    for (const [path, kind] of this.#underWay) {
      if (kind === "write" ? !isRead && paths.includes(path) : isAmong(path, paths)) return true;
    }
    return mustFollow(request, earlier);
  }
}

function isAmong(path: string, paths: readonly string[]): boolean {
  return paths.some((other) => areRelated(path, other));
}

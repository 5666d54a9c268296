// Creates, truncates, renames and removes files and directories. These usually take microseconds,
// but tens of milliseconds during a journal commit. They run inline if the disk is idle, and in the
// thread pool if it's busy.

import * as fs from "node:fs";
import { dirname } from "node:path";
import { codeOf } from "../../base/errno.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import { setImmediate } from "../../../protocol/src/base/timers.ts";
import type { DiskRequest } from "../../runtime/ports.ts";
import { diskFault } from "./faults.ts";
import type { DiskLanes } from "./lanes.ts";
import type { OpenFile, OpenFiles } from "./open-files.ts";
import { CREATE_FLAGS } from "./open-files.ts";
import type { PathOrder } from "../../runtime/path-order.ts";
import { pathsOf } from "../../runtime/path-order.ts";

type Operation = "create" | "truncate" | "rename" | "unlink" | "makeDirectory" | "removeDirectory";
export type NameChange = Extract<DiskRequest, { operation: Operation }>;
type Done = (outcome: Outcome<unknown>) => void;
type Callback = (error: Error | null) => void;

/** Space for a new directory, whose first files take a block each. */
const NEW_PLACE_BYTES = 32 * 1024;

export type When = "never" | "when busy" | "always";

export class NameChanges {
  readonly #files: OpenFiles;
  readonly #lanes: DiskLanes;
  readonly #order: PathOrder;
  readonly #inThePool: When;

  constructor(
    { files, lanes, order }: { files: OpenFiles; lanes: DiskLanes; order: PathOrder },
    inThePool: When,
  ) {
    this.#files = files;
    this.#lanes = lanes;
    this.#order = order;
    this.#inThePool = inThePool;
  }

  /** Returns the outcome, or undefined if `done` will be called later. Throws node:fs errors. */
  change(request: NameChange, done: Done): Outcome<null> | undefined {
    const paths = pathsOf(request);
    const lane = this.#lanes.of(paths[0]!);
    if (isNewPlace(request)) {
      lane.room.take("makeDirectory", request.args.path, NEW_PLACE_BYTES);
    }
    const isLater =
      this.#inThePool === "always" || (this.#inThePool === "when busy" && lane.isBusy);
    if (!isLater) {
      this.#inline(request);
      return success(null);
    }
    const ended = this.#order.begin(paths, "names");
    lane.rename((left) =>
      this.#later(request, (error) => {
        left();
        ended();
        done(error === null ? success(null) : diskFault(error, paths[0]!));
        this.#order.runWaiting();
      }),
    );
    return undefined;
  }

  #inline(request: NameChange): void {
    switch (request.operation) {
      case "create":
        return this.#files.create(request.args.path);
      case "truncate": {
        const file = this.#files.forWriting(request.args.path);
        fs.ftruncateSync(file.fd, request.args.size);
        file.isDirty = true;
        return;
      }
      case "rename": {
        const { from, to } = request.args;
        fs.renameSync(from, to);
        return this.#files.moved(from, to);
      }
      case "unlink": {
        const { path } = request.args;
        this.#files.holdLarge(path);
        fs.unlinkSync(path);
        return this.#files.gone(path);
      }
      case "makeDirectory":
        fs.mkdirSync(request.args.path, { recursive: true });
        return;
      case "removeDirectory":
        fs.rmdirSync(request.args.path);
    }
  }

  #later(request: NameChange, callback: Callback): void {
    const { operation, args } = request;
    switch (operation) {
      case "create":
        return fs.open(args.path, CREATE_FLAGS, 0o644, (error, fd) => {
          if (error === null) this.#files.opened(args.path, fd);
          // Retry inline, which closes another descriptor to make room.
          if (codeOf(error) === "EMFILE") this.#again(request, callback);
          else callback(error);
        });
      case "truncate":
        return this.#truncateLater(args.path, args.size, callback);
      case "rename":
        return fs.rename(args.from, args.to, (error) => {
          if (error === null) this.#files.moved(args.from, args.to);
          callback(error);
        });
      case "unlink":
        this.#files.holdLarge(args.path);
        return fs.unlink(args.path, (error) => {
          if (error === null) this.#files.gone(args.path);
          callback(error);
        });
      case "makeDirectory":
        // Recursive `mkdir` can hang below some unwritable directories, so it's only the fallback.
        return fs.mkdir(args.path, (error) => {
          if (error === null) callback(null);
          else this.#again(request, callback);
        });
      case "removeDirectory":
        return fs.rmdir(args.path, callback);
    }
  }

  #truncateLater(path: string, size: number, callback: Callback): void {
    let file: OpenFile;
    try {
      file = this.#files.forWriting(path);
    } catch (error) {
      return void setImmediate(callback, error as Error);
    }
    file.inFlight += 1;
    fs.ftruncate(file.fd, size, (error) => {
      file.isDirty = true;
      this.#files.settled(file);
      callback(error);
    });
  }

  #again(request: NameChange, callback: Callback): void {
    try {
      this.#inline(request);
    } catch (error) {
      return callback(error as Error);
    }
    callback(null);
  }
}

/** Whether the request creates a new directory in an existing parent. */
function isNewPlace(
  request: NameChange,
): request is Extract<NameChange, { operation: "makeDirectory" }> {
  if (request.operation !== "makeDirectory") return false;
  const { path } = request.args;
  return !fs.existsSync(path) && fs.existsSync(dirname(path));
}

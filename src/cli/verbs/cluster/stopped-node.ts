// Locks the data directories of a stopped node and runs the node's own routines on them.

import { lchownSync, lstatSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { METADATA_TOPIC } from "../../../actors/raft-node/metadata-store.ts";
import { assert } from "../../../../protocol/src/base/assert.ts";
import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { success } from "../../../../protocol/src/base/outcome.ts";
import type { Disk } from "../../../runtime/ports.ts";
import type { Effect, Routine } from "../../../runtime/routine.ts";
import { attempt } from "../../../runtime/routine.ts";
import type { DirectoryLock } from "../../../storage/directory-lock/directory-lock.ts";
import { lockDirectory } from "../../../storage/directory-lock/directory-lock.ts";
import { realDisk } from "../../../storage/real-disk/disk.ts";
import { CommandError } from "../../frame/errors.ts";

const METADATA_LOG = `${METADATA_TOPIC}-0`;

type Run = <T>(routine: Routine<T>) => Promise<T>;

export async function withStoppedNode<T>(
  directories: readonly string[],
  work: (run: Run) => Promise<T>,
): Promise<T> {
  const disk = realDisk();
  const locks = new Map<string, DirectoryLock>();
  try {
    for (const directory of new Set(directories)) {
      // Check first, because taking the lock would create the directory.
      if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) {
        throw new CommandError(`directory ${directory} not found`);
      }
      locks.set(directory, valueOf(await lockDirectory(directory)));
    }
    return await work(async (routine) => valueOf(await drive(disk, attempt(routine))));
  } finally {
    disk.close();
    for (const [directory, lock] of locks) {
      await lock.release();
      giveToOwner(directory);
    }
  }
}

function valueOf<T>(outcome: Outcome<T>): T {
  if (!outcome.ok) throw new CommandError(outcome.detail);
  return outcome.value;
}

async function drive<T>(disk: Disk, routine: Routine<T>): Promise<T> {
  let step = routine.next();
  while (step.done !== true) step = routine.next(await answer(disk, step.value));
  return step.value;
}

async function answer(disk: Disk, effect: Effect): Promise<Outcome<unknown>> {
  if (effect.effect === "all") {
    return success(await Promise.all(effect.effects.map((each) => answer(disk, each))));
  }
  if (effect.effect !== "disk") {
    // These hints can be ignored: no other routine is waiting.
    const isHint = ["giveWay", "sleep"].includes(effect.effect);
    assert(isHint, "a routine on a stopped node uses only the disk");
    return success(null);
  }
  return await new Promise((resolve) => {
    const atOnce = disk.submit(effect.request, resolve);
    if (atOnce !== undefined) resolve(atOnce);
  });
}

/**
 * After running as root, hands new files to the directory's owner so the node can write to them.
 */
function giveToOwner(directory: string): void {
  const { uid, gid } = statSync(directory);
  if (process.getuid?.() !== 0 || uid === 0) return;
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    if (entry.name === METADATA_LOG && entry.isDirectory()) giveToOwner(path);
    if (entry.isFile() && lstatSync(path).uid === 0) lchownSync(path, uid, gid);
  }
}

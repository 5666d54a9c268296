// Detects a directory held by Gofka 0.1. That version writes its identity to `.lock` and listens on
// two sockets, at least one of which is visible to any process on the same machine.

import * as fs from "node:fs";
import { connect } from "node:net";
import type { Owner } from "./owner.ts";
import { readOwner } from "./owner.ts";
import { hasSameKernel, isRunning } from "./processes.ts";

/** Size of `sun_path`, without the terminating null byte. */
const SOCKET_PATH_MAX = 107;

/**
 * Returns the Gofka 0.1 process that holds or may hold the directory. `directory` is its device and
 * inode, and `isAlone` means that no other kernel can use the file system.
 */
export async function olderOwner(
  lockFile: string,
  directory: string,
  isAlone: boolean,
): Promise<Owner | undefined> {
  // Kafka and current Gofka versions leave the file empty.
  if ((fs.statSync(lockFile, { throwIfNoEntry: false })?.size ?? 0) === 0) return undefined;
  const owner = readOwner(lockFile);
  if (owner === undefined) return undefined;
  const isHere = hasSameKernel(owner);
  // The directory was copied while a node was running on it.
  if (isHere && owner.directory !== directory) return undefined;
  if (isRunning(owner) === true) return owner;
  const sockets = [`\0gofka-data-directory-${directory}`, `${lockFile}.socket`];
  for (const socket of sockets) if (await answers(socket)) return owner;
  return isHere || isAlone ? undefined : owner;
}

function answers(socket: string): Promise<boolean> {
  if (process.platform !== "linux" || socket.length > SOCKET_PATH_MAX) {
    return Promise.resolve(false);
  }
  return new Promise((resolve) => {
    const connection = connect(socket, () => {
      connection.destroy();
      resolve(true);
    });
    connection.once("error", () => resolve(false));
  });
}

// How Gofka 0.1 holds a data directory: its `.lock` says who it is, and it listens at two sockets, of which at
// least one is seen by whoever runs on the same machine. For those who start a newer one beside it.

import * as fs from "node:fs";
import { connect } from "node:net";
import type { Owner } from "./owner.ts";
import { readOwner } from "./owner.ts";
import { hasSameKernel, isRunning } from "./processes.ts";

/** Of the system's `sun_path`, without the byte that ends it. */
const SOCKET_PATH_MAX = 107;

/**
 * The older version that has the directory, or may have it. `isAlone`: no other kernel can use its file system.
 * `directory`: its device and inode.
 */
export async function olderOwner(
  lockFile: string,
  directory: string,
  isAlone: boolean,
): Promise<Owner | undefined> {
  // Kafka leaves it empty, and so do we.
  if ((fs.statSync(lockFile, { throwIfNoEntry: false })?.size ?? 0) === 0) return undefined;
  const owner = readOwner(lockFile);
  if (owner === undefined) return undefined;
  const isHere = hasSameKernel(owner);
  // The whole directory was copied while a node ran on it.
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

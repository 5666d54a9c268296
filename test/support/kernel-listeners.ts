// Counts the sockets that listen on an IPv4 port, according to the Linux kernel.

import { readFileSync } from "node:fs";

const LISTENS = "0A";

export function listenersOn(port: number): number {
  const wanted = port.toString(16).toUpperCase().padStart(4, "0");
  return readFileSync("/proc/net/tcp", "utf8")
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .filter(([, local, , state]) => state === LISTENS && local?.endsWith(`:${wanted}`)).length;
}

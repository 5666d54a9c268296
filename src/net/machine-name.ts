// ------------------------------------------------------------ the machine's name
//
// Determined as in Kafka (`InetAddress.getCanonicalHostName`): the host name, completed by a
// reverse lookup of its address.

import { lookup, lookupService } from "node:dns/promises";
import { hostname, networkInterfaces } from "node:os";
import { isIP } from "node:net";
import { clearTimeout, setTimeout } from "../../protocol/src/base/timers.ts";
import type { MachineName } from "../runtime/ports.ts";

/** An unresponsive name server can stall a lookup for half a minute. */
const ANSWER_WITHIN_MS = 2_000;

/** The default host name of a container. */
const CONTAINER_ID = /^[0-9a-f]{12}$/;

export function machineName(done: (name: MachineName) => void): void {
  void (async () => done(await findName(hostname())))();
}

async function findName(own: string): Promise<MachineName> {
  const found = await answered(lookup(own));
  if (found === undefined) {
    const doubt = `the host name ${own} cannot be resolved on this machine`;
    return { name: outwardAddress() ?? own, doubt };
  }
  const canonical = (await answered(lookupService(found.address, 0)))?.hostname ?? own;
  const isOfUse = isIP(canonical) === 0 && !/^localhost\b/i.test(canonical);
  const name = isOfUse ? canonical : own;
  const doubt = CONTAINER_ID.test(name)
    ? "a container id only resolves within the same container network"
    : null;
  return { name, doubt };
}

/** Resolves to undefined if the lookup fails or times out. */
function answered<T>(asked: Promise<T>): Promise<T | undefined> {
  return new Promise((resolve) => {
    const silence = setTimeout(() => resolve(undefined), ANSWER_WITHIN_MS);
    const settle = (value?: T): void => {
      clearTimeout(silence);
      resolve(value);
    };
    asked.then(settle, () => settle());
  });
}

/** Returns an external address, preferring IPv4. */
function outwardAddress(): string | undefined {
  const outward = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ internal, address }) => !internal && !address.startsWith("fe80:"));
  return (outward.find(({ family }) => family === "IPv4") ?? outward[0])?.address;
}

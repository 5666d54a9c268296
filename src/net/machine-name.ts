// What other machines call this one, as Kafka finds it out (`InetAddress.getCanonicalHostName`): its own name,
// completed by what the system's table or DNS has for its address.

import { lookup, lookupService } from "node:dns/promises";
import { hostname, networkInterfaces } from "node:os";
import { isIP } from "node:net";
import { clearTimeout, setTimeout } from "../../protocol/src/base/timers.ts";
import type { MachineName } from "../runtime/ports.ts";

/** A name server that does not answer may take the system half a minute. */
const ANSWER_WITHIN_MS = 2_000;

/** Container engines name a container so, where nobody else does. */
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
    ? "a container id can be resolved in the same container network only"
    : null;
  return { name, doubt };
}

/** Undefined: there is no answer, or it does not come in time. */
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

/** One that others may reach it at: IPv4 rather than IPv6. */
function outwardAddress(): string | undefined {
  const outward = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ internal, address }) => !internal && !address.startsWith("fe80:"));
  return (outward.find(({ family }) => family === "IPv4") ?? outward[0])?.address;
}

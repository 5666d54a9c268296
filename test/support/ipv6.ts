// Whether this machine has IPv6: many containers do not.

import { networkInterfaces } from "node:os";

const addresses = Object.values(networkInterfaces()).flatMap((all) => all ?? []);

export const hasIpv6 = addresses.some(({ address }) => address === "::1");

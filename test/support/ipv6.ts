// Detects IPv6 support, which many containers lack.

import { networkInterfaces } from "node:os";

const addresses = Object.values(networkInterfaces()).flatMap((all) => all ?? []);

export const hasIpv6 = addresses.some(({ address }) => address === "::1");

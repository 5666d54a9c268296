// A replica is offline if its broker can't use its data directory, because that failed or wasn't
// mounted at startup (Kafka's `KRaftMetadataCache.isReplicaInOfflineDir`, KIP-858).

import { ZERO_UUID } from "../../protocol/src/base/uuid.ts";
import type { BrokerRegistration, PartitionRegistration } from "./image.ts";

export function isInOfflineDirectory(
  { replicas, directories }: Pick<PartitionRegistration, "replicas" | "directories">,
  { brokerId, logDirs }: Pick<BrokerRegistration, "brokerId" | "logDirs">,
): boolean {
  const directory = directories[replicas.indexOf(brokerId)] ?? ZERO_UUID;
  return directory !== ZERO_UUID && !logDirs.includes(directory);
}

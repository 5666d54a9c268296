// Which replicas lie in a data directory that their broker can't use: it failed, or wasn't mounted at the start
// (`KRaftMetadataCache.isReplicaInOfflineDir` of Kafka, KIP-858).

import { ZERO_UUID } from "../../protocol/src/base/uuid.ts";
import type { BrokerRegistration, PartitionRegistration } from "./image.ts";

export function isInOfflineDirectory(
  { replicas, directories }: Pick<PartitionRegistration, "replicas" | "directories">,
  { brokerId, logDirs }: Pick<BrokerRegistration, "brokerId" | "logDirs">,
): boolean {
  const directory = directories[replicas.indexOf(brokerId)] ?? ZERO_UUID;
  return directory !== ZERO_UUID && !logDirs.includes(directory);
}

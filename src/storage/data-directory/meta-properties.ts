// A data directory's `meta.properties`: its cluster, node and directory IDs (Kafka's
// `MetaProperties`, KIP-858). Written once. Version 0 comes from ZooKeeper-era brokers.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { bytesOf, linesOf, wholeNumber } from "./text-file.ts";

export const META_PROPERTIES_FILE = "meta.properties";
export const META_PROPERTIES_BYTES_MAX = 64 * 1024;

export type MetaProperties = {
  readonly clusterId: string;
  readonly nodeId: number;
  /** Empty if the file predates directory IDs (KIP-858). */
  readonly directoryId: string;
};

const DIRECTORY_ID = /^[A-Za-z0-9_-]{22}$/;

export function encodeMetaProperties(properties: MetaProperties): Uint8Array {
  const { clusterId, nodeId, directoryId } = properties;
  return bytesOf(
    `#\ncluster.id=${clusterId}\ndirectory.id=${directoryId}\nnode.id=${nodeId}\nversion=1\n`,
  );
}

export function decodeMetaProperties(bytes: Uint8Array): Outcome<MetaProperties> {
  const values = propertiesOf(bytes);
  if (values.size === 0) {
    return failure("corrupt", "meta.properties is empty; was it copied just before a power cut?");
  }
  const version = values.get("version");
  if (version !== "0" && version !== "1") {
    return failure(
      "corrupt",
      `meta.properties has version=${version ?? ""}, but only 0 and 1 are supported`,
    );
  }
  const nodeKey = version === "1" ? "node.id" : "broker.id";
  const nodeId = wholeNumber(values.get(nodeKey));
  if (nodeId === null || nodeId < 0) {
    return failure("corrupt", `meta.properties has no ${nodeKey}`);
  }
  const clusterId = values.get("cluster.id") ?? "";
  if (clusterId === "") return failure("corrupt", "meta.properties has no cluster.id");
  const directoryId = values.get("directory.id") ?? "";
  if (directoryId !== "" && !DIRECTORY_ID.test(directoryId)) {
    return failure(
      "corrupt",
      `meta.properties has directory.id=${directoryId}, which is not an id`,
    );
  }
  return success({ clusterId, nodeId, directoryId });
}

/** Parses `key=value` lines as java.util.Properties writes them, for values without escapes. */
function propertiesOf(bytes: Uint8Array): Map<string, string> {
  const values = new Map<string, string>();
  for (const line of linesOf(bytes)) {
    const text = line.trim();
    if (text === "" || text.startsWith("#") || text.startsWith("!")) continue;
    const [, key, value] = /^([^=:\s]+)\s*[=:]?\s*(.*)$/.exec(text) ?? [];
    if (key !== undefined && value !== undefined) values.set(key, value.replaceAll("\\", ""));
  }
  return values;
}

// Has a cluster check credentials, on a connection of their own.

import type { KafkaOptions } from "../../../clients/node/src/index.ts";
import { ClientError, Kafka } from "../../../clients/node/src/index.ts";

/** Logs in once. Returns the broker's reason if it rejects the credentials. */
export async function rejectionOf(options: KafkaOptions): Promise<string | undefined> {
  const admin = new Kafka({ ...options, retry: { retries: 0 } }).admin();
  try {
    await admin.connect();
    return undefined;
  } catch (error) {
    if (!(error instanceof ClientError) || error.code !== "refused") throw error;
    return error.message.replace(/^refused: /, "");
  } finally {
    await admin.disconnect();
  }
}

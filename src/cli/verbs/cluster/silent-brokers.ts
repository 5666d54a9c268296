// ---------------------------------------------------------------- unresponsive brokers
//
// Brokers are probed directly: the cluster is slow to notice, and never does without a controller.

import { clearTimeout, setTimeout } from "../../../../protocol/src/base/timers.ts";
import type { DescribedBroker } from "../../../../clients/node/src/admin/cluster-state.ts";
import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from "../../../../protocol/src/kafka/messages/18-api-versions.ts";

const versionsApi = { request: ApiVersionsRequest, response: ApiVersionsResponse };
const body = { clientSoftwareName: "gofka", clientSoftwareVersion: "0" };
const ANSWER_WITHIN_MS = 5_000;
const STUCK = "it is paused or cut off, or waits for a disk that hangs";

export type SilentBroker = { readonly nodeId: number; readonly why: string };

export async function silentBrokers(
  { cluster, timeoutMs }: AdminRequests,
  brokers: readonly DescribedBroker[],
): Promise<readonly SilentBroker[]> {
  const options = { timeoutMs: Math.min(timeoutMs, ANSWER_WITHIN_MS) };
  const asked = brokers.map(async ({ nodeId }) => {
    return await new Promise<SilentBroker | null>((resolve) => {
      // The timeout of a request doesn't cover the handshake of a new connection.
      const timer = setTimeout(() => told(STUCK), options.timeoutMs);
      const told = (why: string | null): void => {
        clearTimeout(timer);
        resolve(why === null ? null : { nodeId, why });
      };
      cluster.callBroker(
        nodeId,
        versionsApi,
        body,
        (outcome) => told(outcome.ok ? null : outcome.fault === "timeout" ? STUCK : outcome.detail),
        options,
      );
    });
  });
  return (await Promise.all(asked)).filter((each) => each !== null);
}

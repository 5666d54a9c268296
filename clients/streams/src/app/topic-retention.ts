// Whether the cluster keeps the application's topics for as long as the application needs them: somebody else may have made
// them, or its windows may have been shorter then.

import type { Cluster } from "../../../node/src/cluster.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeConfigsRequest,
  DescribeConfigsResponse,
} from "../../../../protocol/src/kafka/messages/32-describe-configs.ts";
import type { InternalTopic } from "./internal-topics.ts";

const configsApi = { request: DescribeConfigsRequest, response: DescribeConfigsResponse };
/** On the wire. */
const TOPIC = 2;
const POLICY = "cleanup.policy";
const RETENTION = "retention.ms";

/** Nobody waits for it, and an application that may not read configs does without. */
export function checkRetention(
  cluster: Cluster,
  topics: readonly InternalTopic[],
  warn: (sentence: string) => void,
): void {
  if (topics.length === 0) return;
  const configurationKeys = [POLICY, RETENTION];
  const resources = topics.map(({ name: resourceName }) => {
    return { resourceType: TOPIC, resourceName, configurationKeys };
  });
  cluster.callAny(configsApi, { resources }, (outcome) => {
    if (!outcome.ok) return;
    for (const { errorCode, resourceName, configs: found } of outcome.value.results) {
      const wanted = topics.find(({ name }) => name === resourceName)?.configs;
      if (errorCode !== ErrorCode.NONE || wanted === undefined) continue;
      const configs = Object.fromEntries(found.map(({ name, value }) => [name, value ?? ""]));
      if (keptMs(configs) >= keptMs(wanted)) continue;
      const settings = [POLICY, RETENTION].flatMap((name) =>
        wanted[name] === undefined ? [] : `${name}=${wanted[name]}`,
      );
      warn(
        `the cluster deletes records of ${resourceName} after ${keptMs(configs)} ms, and the application needs them for longer: set ${settings.join(" and ")} for this topic`,
      );
    }
  });
}

/** Infinity: for ever. */
function keptMs({
  [POLICY]: policy = "delete",
  [RETENTION]: retention = "-1",
}: Readonly<Record<string, string>>): number {
  const isDeleted = policy.includes("delete") && Number(retention) >= 0;
  return isDeleted ? Number(retention) : Infinity;
}

// What AlterConfigs and IncrementalAlterConfigs answer, and which broker configs may be asked of.

import { ResourceType } from "../../metadata/image.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { describeError } from "../../../protocol/src/kafka/error-codes.ts";
import type { ReplyOf } from "../../runtime/actor.ts";
import type { Operation } from "../../security/authorizer.ts";
import type { Need } from "../../security/need.ts";
import { onCluster, onGroup, onTopic } from "../../security/need.ts";
import type { ControllerProtocol } from "../controller/messages.ts";
import { errorText } from "./error-text.ts";

type NamedResource = { readonly resourceType: number; readonly resourceName: string };

export type AlterResponse = NamedResource & {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
};

/** Configs of brokers, and of whatever else has no ACLs of its own, belong to the cluster. */
export function needOfConfigs(
  operation: Operation,
  { resourceType, resourceName }: NamedResource,
): Need {
  if (resourceType === ResourceType.TOPIC) return onTopic(operation, resourceName);
  if (resourceType === ResourceType.GROUP) return onGroup(operation, resourceName);
  return onCluster(operation);
}

export function refusedConfigs(
  errorCode: ErrorCode,
  { resourceType, resourceName }: NamedResource,
): AlterResponse {
  const errorMessage = describeError(errorCode).meaning;
  return { errorCode, errorMessage, resourceType, resourceName };
}

/** What came of each resource. */
export function alterResponses(
  results: ReplyOf<ControllerProtocol, "changeConfigs">["results"],
): readonly AlterResponse[] {
  return results.map(({ resource, errorCode, errorMessage }) => ({
    errorCode,
    errorMessage: errorText(errorMessage),
    resourceType: resource.type,
    resourceName: resource.name,
  }));
}

/** A broker is asked about itself alone (`ConfigHelper`). */
export function problemOfBrokerId(nodeId: number, resourceName: string): string | undefined {
  if (!/^[+-]?\d+$/.test(resourceName)) {
    return `Broker id must be an integer, but it is: ${resourceName}`;
  }
  if (Number(resourceName) !== nodeId) {
    return `Unexpected broker id, expected ${nodeId} or empty string, but received ${resourceName}`;
  }
  return undefined;
}

// What is known of the request at hand, beside the request itself: who asks, by which listener, and what
// the pipeline has found out. Handlers read it; the pipeline (request-pipeline.ts) writes it.

import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import type { MetadataImage } from "../../metadata/image.ts";
import type { Environment } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import type { Requester } from "../../security/authorizer.ts";
import { authorizedOperations, theCluster } from "../../security/authorizer.ts";
import type { Principal } from "../../security/principal.ts";
import { textOf } from "../../security/principal.ts";
import type { Frame } from "./connection/frame-splitter.ts";
import type { KafkaChannel } from "./connection/kafka-channel.ts";
import type { FrontDoorServices } from "./services.ts";
import type { Traced } from "./tracing.ts";

export class RequestContext implements Requester {
  readonly services: FrontDoorServices;
  readonly connection: KafkaChannel;
  readonly apiVersion: number;
  readonly clientId: string | null;
  /** The bytes that `records` and other blobs of the request are views of. */
  readonly frame: Frame;
  /** For how long the client is to send nothing more (KIP-219); its response tells it. */
  throttleTimeMs = 0;
  /** Of its time: waiting to be served, because of what the client had asked before. */
  queueMs = 0;
  /** Of its time: waiting for records, or for the other members of a group. */
  remoteMs = 0;
  /** What the front door has spent on it, where that has a limit. */
  workMs = 0;
  /** Why a topic must not be served; undefined: nobody is refused any (`sessionTopics` in access.ts). */
  refusalOfTopic: ((name: string) => ErrorCode | undefined) | undefined = undefined;

  /** Undefined: it is not traced. */
  traced: Traced | undefined = undefined;

  /** Where there is an audit log: the rules by which the client may change what it does. */
  allowedBy: Set<string> | undefined = undefined;

  constructor(
    services: FrontDoorServices,
    connection: KafkaChannel,
    apiVersion: number,
    clientId: string | null,
    frame: Frame,
  ) {
    this.services = services;
    this.connection = connection;
    this.apiVersion = apiVersion;
    this.clientId = clientId;
    this.frame = frame;
  }

  /** The name of the listener that the client came by. */
  get listener(): string {
    return this.connection.facts.listener;
  }

  get principal(): Principal {
    return this.connection.principal;
  }

  get clientAddress(): string {
    return this.connection.facts.remote.host;
  }

  /** As it stands now: it moves on between two steps of a handler. */
  get image(): MetadataImage {
    return this.services.image;
  }

  get config(): BrokerSettings {
    return this.services.config;
  }

  get environment(): Environment {
    return this.services.environment;
  }

  get nowMs(): number {
    return this.services.environment.monotonicMs();
  }

  /** The field `authorizedOperations` of a topic or group. */
  operationsOn(type: "TOPIC" | "GROUP", name: string): number {
    return authorizedOperations(this.services.authorizer, this, { type, name });
  }

  /** None for who may not even describe the cluster. */
  operationsOnCluster(): number {
    const { authorizer } = this.services;
    return authorizer.allows(this, "DESCRIBE", theCluster)
      ? authorizedOperations(authorizer, this, theCluster)
      : 0;
  }
}

// Requests that wait for somebody else by their nature: a fetch for records, a member for the rest of its group.

/** Runs the routine, and keeps its time apart from what the request costs the broker. */
export function* waitingForOthers<T>(context: RequestContext, routine: Routine<T>): Routine<T> {
  const sinceMs = context.nowMs;
  const result = yield* routine;
  context.remoteMs += context.nowMs - sinceMs;
  return result;
}

// Who asks for a change, in the words in which the history tells it.

const CLIENT_ID_MAX = 100;

export function askedBy({ principal, clientId, clientAddress }: RequestContext): string {
  const client = clientId ? `, client ${clientId.slice(0, CLIENT_ID_MAX)}` : "";
  return `${textOf(principal)}${client}, from ${clientAddress}`;
}

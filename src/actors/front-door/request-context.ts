// Per-request state: the client, its connection, the worker's shared services, and the timings and
// authorization results collected while the request is served.

import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Lease } from "../../base/lease.ts";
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
  /** The request's `records` and other byte fields are views of this frame. */
  readonly frame: Frame;
  /** How long the client must pause (KIP-219). Set by `throttle` and sent in the response. */
  throttleTimeMs = 0;
  /** Time spent behind the client's earlier requests. */
  queueMs = 0;
  /** Time spent waiting for records or for other group members. */
  remoteMs = 0;
  /**
   * Time that the front door worked on the request. Only measured if there's a request time quota.
   */
  workMs = 0;
  /**
   * Set by a `sessionTopics` rule (access.ts). Returns an error code for a denied topic. Undefined
   * if authorization is off.
   */
  refusalOfTopic: ((name: string) => ErrorCode | undefined) | undefined = undefined;

  /** The leases that the response borrows from. They're released once it has been sent. */
  leases: readonly Lease[] | undefined = undefined;

  /** Undefined if the request isn't traced. */
  traced: Traced | undefined = undefined;

  /** For the audit log: the ACLs that allowed this change. */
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

  get listener(): string {
    return this.connection.facts.listener;
  }

  get principal(): Principal {
    return this.connection.principal;
  }

  get clientAddress(): string {
    return this.connection.facts.remote.host;
  }

  /** The current image, which can change at any `yield`. */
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

  /** The `authorizedOperations` field of a topic or group. */
  operationsOn(type: "TOPIC" | "GROUP", name: string): number {
    return authorizedOperations(this.services.authorizer, this, { type, name });
  }

  /** Returns no operations if the client can't describe the cluster. */
  operationsOnCluster(): number {
    const { authorizer } = this.services;
    return authorizer.allows(this, "DESCRIBE", theCluster)
      ? authorizedOperations(authorizer, this, theCluster)
      : 0;
  }
}

/**
 * Runs a routine that waits for records or for other group members, and counts its duration as
 * remote time.
 */
export function* waitingForOthers<T>(context: RequestContext, routine: Routine<T>): Routine<T> {
  const sinceMs = context.nowMs;
  const result = yield* routine;
  context.remoteMs += context.nowMs - sinceMs;
  return result;
}

/** Limit on the client id in history events, which record the client behind each change. */
const CLIENT_ID_MAX = 100;

export function askedBy({ principal, clientId, clientAddress }: RequestContext): string {
  const client = clientId ? `, client ${clientId.slice(0, CLIENT_ID_MAX)}` : "";
  return `${textOf(principal)}${client}, from ${clientAddress}`;
}

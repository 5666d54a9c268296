// What is known of the request at hand, beside the request itself: who asks, by which listener, and what
// the pipeline has found out. Handlers read it; the pipeline (request-pipeline.ts) writes it.

import type { BrokerSettings } from "../../config/broker-config.ts";
import type { MetadataImage } from "../../metadata/image.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Environment } from "../../runtime/actor.ts";
import type { Asker } from "../../security/authorizer.ts";
import { authorizedOperations, theCluster } from "../../security/authorizer.ts";
import type { Principal } from "../../security/principal.ts";
import type { KafkaChannel } from "./kafka-channel.ts";
import type { Frame } from "./frame-splitter.ts";
import type { FrontDesk } from "./front-desk.ts";
import type { Traced } from "./tracing/tracer.ts";

export class RequestContext implements Asker {
  readonly desk: FrontDesk;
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
    desk: FrontDesk,
    connection: KafkaChannel,
    apiVersion: number,
    clientId: string | null,
    frame: Frame,
  ) {
    this.desk = desk;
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
    return this.desk.image;
  }

  get config(): BrokerSettings {
    return this.desk.config;
  }

  get environment(): Environment {
    return this.desk.environment;
  }

  get nowMs(): number {
    return this.desk.environment.monotonicMs();
  }

  /** The field `authorizedOperations` of a topic or group. */
  operationsOn(type: "TOPIC" | "GROUP", name: string): number {
    return authorizedOperations(this.desk.authorizer, this, { type, name });
  }

  /** None for who may not even describe the cluster. */
  operationsOnCluster(): number {
    const { authorizer } = this.desk;
    return authorizer.allows(this, "DESCRIBE", theCluster)
      ? authorizedOperations(authorizer, this, theCluster)
      : 0;
  }
}

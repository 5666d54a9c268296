// A client that pipelines over a hundred small requests before reading any response. `WireWatch`
// checks that all responses arrive, in order.

import { beginFrame, endFrame, writeRequestHeader } from "../../../protocol/src/kafka/frame.ts";
import { MetadataRequest } from "../../../protocol/src/kafka/messages/03-metadata.ts";
import type { Connection } from "../../../src/runtime/ports.ts";
import type { SimClient } from "./sim-client.ts";

const VERSION = 12;
/** More than a connection's in-flight limit, so the node pauses and resumes the socket. */
const REQUESTS = { least: 110, most: 250 };

export class PipeliningClient {
  quiet = false;
  /** Its requests are read-only, so there's nothing to wait for. */
  readonly underWay = 0;
  readonly #client: SimClient;
  #connection: Connection | undefined;
  #correlationId = 0;

  constructor(client: SimClient, meanPauseMs: number) {
    this.#client = client;
    client.every(meanPauseMs, () => {
      if (this.quiet) return;
      if (this.#connection === undefined) this.#connect();
      else this.#askMany(this.#connection);
    });
  }

  #connect(): void {
    this.#client.ports.sockets.connect(this.#client.stage.broker, {
      opened: (connection) => {
        this.#connection = connection;
        this.#askMany(connection);
      },
      bytes: () => {},
      drained: () => {},
      closed: () => (this.#connection = undefined),
    });
  }

  /** Sends all requests in one write, so that they arrive together. */
  #askMany(connection: Connection): void {
    const count = this.#client.prng.between(REQUESTS.least, REQUESTS.most);
    connection.write(Array.from({ length: count }, () => this.#request()).flat());
  }

  #request(): readonly Uint8Array[] {
    const writer = beginFrame();
    this.#correlationId += 1;
    writeRequestHeader(writer, {
      apiKey: MetadataRequest.apiKey,
      apiVersion: VERSION,
      correlationId: this.#correlationId,
      clientId: null,
    });
    MetadataRequest.at(VERSION).encode(writer, { topics: [], allowAutoTopicCreation: false });
    return endFrame(writer);
  }
}

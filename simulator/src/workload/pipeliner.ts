// A client that asks more than a hundred small questions at once and reads the answers afterwards, as a program
// does that awaits them all together. The watch on the wire looks that each is answered, and in order.

import { beginFrame, endFrame, writeRequestHeader } from "../../../protocol/src/kafka/frame.ts";
import { MetadataRequest } from "../../../protocol/src/kafka/messages/03-metadata.ts";
import type { Connection } from "../../../src/runtime/ports.ts";
import type { SimClient } from "./sim-client.ts";

const VERSION = 12;
/** More than may be in flight on a connection, so that its socket is paused and resumed. */
const REQUESTS = { least: 110, most: 250 };

export class Pipelining {
  quiet = false;
  /** Nothing that it asks changes anything. */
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

  /** In one write, or each would arrive by itself. */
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

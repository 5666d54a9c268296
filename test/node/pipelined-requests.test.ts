// Clients that send much faster than they read. All pipelined requests on a connection get their
// responses in order, and other clients are still served.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Gofka } from "../../src/library/index.ts";
import { readResponseHeader } from "../../protocol/src/kafka/frame.ts";
import { FetchRequest } from "../../protocol/src/kafka/messages/01-fetch.ts";
import { MetadataRequest } from "../../protocol/src/kafka/messages/03-metadata.ts";
import { Reader } from "../../protocol/src/kafka/wire.ts";
import { isHealthy, RawConnection } from "../foreign/raw-connection.ts";

const METADATA_VERSION = 12;
const FETCH_VERSION = 12;

/** Checks that exactly these responses arrive, in order. Correlation ids start at 1. */
async function receiveInOrder(
  connection: RawConnection,
  requests: readonly [key: number, version: number][],
) {
  for (const [index, [key, version]] of requests.entries()) {
    const received = await connection.receive(20_000);
    assert.ok(typeof received !== "string", `answer ${index + 1}: ${String(received)}`);
    assert.equal(readResponseHeader(new Reader(received), key, version), index + 1);
  }
}

describe("pipelined requests on one connection", () => {
  for (const workers of [0, 2]) {
    it(`are answered in order, 10,000 in a row, with ${workers} worker threads`, async (t) => {
      await using node = await Gofka.start({ workers });
      const connection = await RawConnection.open(node.bootstrapServers);
      t.after(() => connection.end());
      const body = { topics: [], allowAutoTopicCreation: false };
      const frames = Array.from({ length: 10_000 }, () =>
        connection.frameOf(MetadataRequest, METADATA_VERSION, body),
      );
      connection.send(Buffer.concat(frames));
      await receiveInOrder(
        connection,
        frames.map(() => [MetadataRequest.apiKey, METADATA_VERSION]),
      );
      await isHealthy(connection);
    });
  }

  it("are answered even if the client sends 3,000 before reading", async (t) => {
    await using node = await Gofka.start();
    const connection = await RawConnection.open(node.bootstrapServers);
    t.after(() => connection.end());
    connection.stopReading();
    const body = { topics: [], allowAutoTopicCreation: false };
    const fetch = { maxWaitMs: 1, minBytes: 1, maxBytes: 1_000, topics: [] };
    // Every tenth request waits briefly, which delays the ones behind it.
    const frames = Array.from({ length: 3_000 }, (_, index) =>
      index % 10 === 0
        ? connection.frameOf(FetchRequest, FETCH_VERSION, fetch)
        : connection.frameOf(MetadataRequest, METADATA_VERSION, body),
    );
    connection.send(Buffer.concat(frames));
    const other = await RawConnection.open(node.bootstrapServers);
    t.after(() => other.end());
    await isHealthy(other);
    connection.resumeReading();
    await receiveInOrder(
      connection,
      frames.map((_, index) =>
        index % 10 === 0
          ? [FetchRequest.apiKey, FETCH_VERSION]
          : [MetadataRequest.apiKey, METADATA_VERSION],
      ),
    );
    await isHealthy(connection);
  });
});

// A proxy that makes a node look like Kafka 2.1 by advertising that release's API versions. Gofka
// serves all of them, as Kafka 4 does (KIP-896).

import type { Socket } from "node:net";
import { connect, createServer } from "node:net";
import { FrameReader } from "../../clients/node/src/frame-reader.ts";
import { Gofka } from "../../src/library/index.ts";
import {
  beginFrame,
  endFrame,
  readRequestHeader,
  writeResponseHeader,
} from "../../protocol/src/kafka/frame.ts";
import type { RequestHeader } from "../../protocol/src/kafka/frame.ts";
import { FetchRequest, FetchResponse } from "../../protocol/src/kafka/messages/01-fetch.ts";
import { ApiVersionsResponse } from "../../protocol/src/kafka/messages/18-api-versions.ts";
import { Reader } from "../../protocol/src/kafka/wire.ts";

/** Highest version of each API in Apache Kafka 2.1.1, by API key. Missing APIs were added later. */
// oxfmt-ignore
const versionsMax: Readonly<Record<number, number>> = {
  0: 7, 1: 10, 2: 4, 3: 7, 8: 6, 9: 5, 10: 2, 11: 3, 12: 2, 13: 2, 14: 2, 15: 2, 16: 2, 17: 1,
  18: 2, 19: 3, 20: 3, 21: 1, 22: 1, 23: 2, 24: 1, 25: 1, 26: 1, 28: 2, 29: 1, 30: 1, 31: 1,
  32: 2, 33: 1, 34: 1, 35: 1, 36: 0, 37: 1, 38: 1, 39: 1, 40: 1, 41: 1, 42: 1,
};
const FETCH = 1;
const API_VERSIONS = 18;
const UNSUPPORTED_VERSION = 35;

export type OldKafka = { readonly bootstrapServers: string; stop(): Promise<void> };

export async function startOldKafka(
  config: Readonly<Record<string, string | number | boolean>> = {},
  /** Supplies records for the proxy to return. If it returns undefined, the node responds. */
  segmentAt?: (topic: string, offset: number) => Uint8Array | undefined,
): Promise<OldKafka> {
  const sockets = new Set<Socket>();
  let nodePort = 0;
  const server = createServer((client) => {
    const node = connect(nodePort, "127.0.0.1");
    for (const [socket, other] of [
      [client, node],
      [node, client],
    ] as const) {
      sockets.add(socket);
      socket.on("error", () => {});
      socket.on("close", () => other.destroy());
    }
    const frames = new FrameReader(2 ** 30);
    client.on("data", (chunk) => {
      for (const frame of frames.push(chunk)) {
        const reader = new Reader(frame);
        const header = readRequestHeader(reader);
        const { apiKey, apiVersion, correlationId } = header;
        const own = apiKey === FETCH && segmentAt ? fetched(header, reader, segmentAt) : undefined;
        if (own !== undefined) client.write(own);
        else if (apiKey === API_VERSIONS) client.write(versions(apiVersion, correlationId));
        else {
          const length = Buffer.alloc(4);
          length.writeInt32BE(frame.byteLength);
          node.write(length);
          node.write(frame);
        }
      }
    });
    node.pipe(client);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  const bootstrapServers = `127.0.0.1:${port}`;
  const advertised = { "advertised.listeners": `PLAINTEXT://${bootstrapServers}` };
  const node = await Gofka.start({ config: { ...advertised, ...config } });
  nodePort = node.port;
  return {
    bootstrapServers,
    stop: async () => {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
      await node.stop();
    },
  };
}

/** Builds a response for the request's first partition. */
function fetched(
  { apiVersion, correlationId }: RequestHeader,
  reader: Reader,
  segmentAt: (topic: string, offset: number) => Uint8Array | undefined,
): Buffer | undefined {
  const [asked] = FetchRequest.at(apiVersion).decode(reader).topics;
  const place = asked?.partitions[0];
  const records = place && segmentAt(asked.topic, place.fetchOffset);
  if (asked === undefined || records === undefined) return undefined;
  const partitions = [
    {
      partitionIndex: place!.partition,
      errorCode: 0,
      highWatermark: 2 ** 20,
      abortedTransactions: null,
      records,
    },
  ];
  const writer = beginFrame();
  writeResponseHeader(writer, FETCH, apiVersion, correlationId);
  FetchResponse.at(apiVersion).encode(writer, {
    throttleTimeMs: 0,
    errorCode: 0,
    sessionId: 0,
    responses: [{ topic: asked.topic, partitions }],
  });
  return Buffer.concat(endFrame(writer));
}

function versions(version: number, correlationId: number): Buffer {
  const isKnown = version <= versionsMax[API_VERSIONS]!;
  const apiKeys = Object.entries(versionsMax).map(([apiKey, maxVersion]) => {
    return { apiKey: Number(apiKey), minVersion: 0, maxVersion };
  });
  const writer = beginFrame();
  writeResponseHeader(writer, API_VERSIONS, version, correlationId);
  // Before Kafka 2.4, the error for an unknown version doesn't list the supported ones.
  const body = isKnown
    ? { errorCode: 0, apiKeys }
    : { errorCode: UNSUPPORTED_VERSION, apiKeys: [] };
  ApiVersionsResponse.at(isKnown ? version : 0).encode(writer, body);
  return Buffer.concat(endFrame(writer));
}

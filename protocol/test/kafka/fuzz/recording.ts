// A proxy that records a sample of the frames between clients and a broker. It keeps a few small
// frames of different sizes for each client, API, version and direction.

import { createConnection, createServer } from "node:net";
import type { Server, Socket } from "node:net";
import { FrameReader } from "../../../../clients/node/src/frame-reader.ts";
import { apiOf } from "../../../src/kafka/api-keys.ts";

/** One line of frames.jsonl.gz. The frame starts with its header, without the length prefix. */
export type RecordedFrame = {
  readonly client: string;
  readonly api: string;
  readonly version: number;
  readonly kind: "request" | "response";
  readonly hex: string;
};

const FRAME_BYTES_MAX = 100 * 2 ** 20;
const KEPT_BYTES_MAX = 4096;
const KEPT_OF_A_KIND = 3;

export class Recording {
  /** Name of the client being recorded. */
  client = "";
  readonly #kept = new Map<string, RecordedFrame[]>();

  keep(frame: Uint8Array, apiKey: number, version: number, kind: RecordedFrame["kind"]): void {
    const api = apiOf(apiKey)?.name;
    if (api === undefined || frame.byteLength > KEPT_BYTES_MAX) return;
    const { client } = this;
    const hex = Buffer.from(frame).toString("hex");
    const key = `${client} ${api} ${version} ${kind}`;
    const alike = this.#kept.get(key) ?? [];
    if (alike.length === KEPT_OF_A_KIND) return;
    if (alike.some((other) => other.hex.length === hex.length)) return;
    this.#kept.set(key, [...alike, { client, api, version, kind, hex }]);
  }

  get frames(): readonly RecordedFrame[] {
    return [...this.#kept.values()].flat();
  }
}

/** Forwards all traffic in both directions, and records it. */
export function recordingProxy(port: number, brokerPort: number, recording: Recording): Server {
  const server = createServer((client) => {
    const broker = createConnection({ host: "127.0.0.1", port: brokerPort });
    /** API key and version of each request, by correlation id. */
    const asked = new Map<number, readonly [apiKey: number, version: number]>();
    pass(client, broker, (frame) => {
      const [apiKey, version] = [frame.readInt16BE(0), frame.readInt16BE(2)];
      asked.set(frame.readInt32BE(4), [apiKey, version]);
      recording.keep(frame, apiKey, version, "request");
    });
    pass(broker, client, (frame) => {
      const id = frame.readInt32BE(0);
      const [apiKey, version] = asked.get(id) ?? [];
      asked.delete(id);
      if (apiKey === undefined || version === undefined) return;
      // An unsupported ApiVersions version gets a version 0 response.
      const isKnown = version <= (apiOf(apiKey)?.response.versions[1] ?? -1);
      recording.keep(frame, apiKey, isKnown ? version : 0, "response");
    });
  });
  return server.listen(port, "127.0.0.1");
}

function pass(from: Socket, to: Socket, see: (frame: Buffer) => void): void {
  const frames = new FrameReader(FRAME_BYTES_MAX);
  from.on("data", (chunk: Buffer) => {
    for (const frame of frames.push(chunk)) {
      see(Buffer.from(frame.buffer, frame.byteOffset, frame.byteLength));
    }
    to.write(chunk);
  });
  from.on("error", () => to.destroy());
  from.on("close", () => to.destroy());
}

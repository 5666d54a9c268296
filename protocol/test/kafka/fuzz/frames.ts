// Fuzzes whole frames recorded from real clients and brokers (frames.jsonl.gz), decoding header and
// body as a broker or client would.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Api } from "../../../src/kafka/api-keys.ts";
import { apiOf, apis } from "../../../src/kafka/api-keys.ts";
import { readRequestHeader, readResponseHeader } from "../../../src/kafka/frame.ts";
import { Reader, WireError } from "../../../src/kafka/wire.ts";
import { messageBytesMax } from "./messages.ts";
import { mutate } from "./mutate.ts";
import type { RecordedFrame } from "./recording.ts";
import type { Input, Subject } from "./subject.ts";
import { nameAndVersion } from "./subject.ts";

export function loadFrames(): readonly RecordedFrame[] {
  const packed = readFileSync(join(import.meta.dirname, "frames.jsonl.gz"));
  const lines = gunzipSync(packed).toString("utf8").trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line) as RecordedFrame);
}

const apiByName = new Map<string, Api>(apis.map((api) => [api.name, api]));

/** A request identifies its own API. For a response, `what` supplies it. */
export function decodeFrame({ what, bytes }: Input): unknown {
  const reader = new Reader(bytes);
  if (what === "request") {
    const { apiKey, apiVersion } = readRequestHeader(reader);
    const request = apiOf(apiKey)?.request;
    const isKnown =
      request !== undefined &&
      request.versions[0] <= apiVersion &&
      apiVersion <= request.versions[1];
    return isKnown ? request.at(apiVersion).decodeWhole(reader) : undefined;
  }
  const [name, version] = nameAndVersion(what);
  const { key, response } = apiByName.get(name)!;
  readResponseHeader(reader, key, version);
  return response.at(version).decodeWhole(reader);
}

export function frameInputs(): readonly Input[] {
  return loadFrames().map(({ api, version, kind, hex }) => ({
    what: kind === "request" ? kind : `${api} v${version}`,
    bytes: new Uint8Array(Buffer.from(hex, "hex")),
  }));
}

export function framesSubject(): Subject {
  const seeds = frameInputs();
  return {
    name: "frame",
    weight: 24,
    bytesMax: messageBytesMax,
    draw(prng) {
      const { what, bytes } = prng.pick(seeds);
      return { what, bytes: mutate(bytes, prng.pick(seeds).bytes, prng) };
    },
    decode(input) {
      try {
        const value = decodeFrame(input);
        return { outcome: value === undefined ? "unknown" : "value", value };
      } catch (error) {
        if (!(error instanceof WireError)) throw error;
        if (error.where === "") throw new Error("the error has no location", { cause: error });
        return { outcome: "WireError" };
      }
    },
  };
}

// Compresses responses in the thread pool, in an encoding that the client accepts.

import type { IncomingMessage } from "node:http";
import { promisify } from "node:util";
import { brotliCompress, constants, gzip } from "node:zlib";
import type { FastifyReply } from "fastify";
import { addressOf } from "./origin.ts";

/** A smaller response takes a single round trip anyway. */
const JSON_FROM_BYTES = 16 * 1024;
const brotliOptions = { params: { [constants.BROTLI_PARAM_QUALITY]: 5 } };

export const encoders = {
  br: (bytes: Uint8Array) => promisify(brotliCompress)(bytes, brotliOptions),
  gzip: (bytes: Uint8Array) => promisify(gzip)(bytes),
};

export function accepts({ headers }: IncomingMessage, encoding: keyof typeof encoders): boolean {
  const listed = (headers["accept-encoding"] ?? "").toLowerCase().replaceAll(" ", "").split(",");
  return listed.some((each) => each.split(";")[0] === encoding && !/;q=0\.?0*$/.test(each));
}

/** Sends a value as JSON. Over loopback, compressing takes longer than sending. */
export async function sendJson(reply: FastifyReply, value: unknown): Promise<void> {
  const { raw } = reply.request;
  const isPlain = typeof value !== "object" || value instanceof Uint8Array;
  if (isPlain || /^(?:127\.|::1$)/.test(addressOf(raw)) || !accepts(raw, "gzip")) {
    return void reply.send(value);
  }
  const text = JSON.stringify(value);
  if (!reply.hasHeader("content-type")) void reply.type("application/json; charset=utf-8");
  if (text.length < JSON_FROM_BYTES) return void reply.send(text);
  const compressed = await promisify(gzip)(text, { level: 1 });
  void reply.header("content-encoding", "gzip").send(compressed);
}

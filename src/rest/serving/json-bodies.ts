// Reads the JSON bodies of requests, within limits on their size, depth and duration.

import type { IncomingMessage } from "node:http";
import { clearTimeout, setTimeout } from "../../../protocol/src/base/timers.ts";
import { ApiError } from "../errors.ts";
import type { Limits } from "../limits.ts";

/** Code that walks a value recursively would overflow the stack on far deeper values. */
const DEPTH_MAX = 256;
const utf8 = new TextDecoder("utf-8", { fatal: true });

/** Returns the content type without its parameters. */
export function contentTypeOf({ headers }: IncomingMessage): string {
  return (headers["content-type"] ?? "").split(";")[0]!.trim().toLowerCase();
}

export function unsupportedType(supported: readonly string[]): ApiError {
  return new ApiError(415, `the Content-Type must be ${supported.join(" or ")}`);
}

export class JsonBodies {
  readonly #limits: Limits;
  #heldBytes = 0;

  constructor(limits: Limits) {
    this.#limits = limits;
  }

  /** Returns undefined for an empty body. */
  async read(request: IncomingMessage): Promise<unknown> {
    const bytes = await this.#receive(request);
    if (bytes.length === 0) return undefined;
    if (!/^application\/(?:[\w.-]+\+)?json$/.test(contentTypeOf(request))) {
      throw unsupportedType(["application/json"]);
    }
    let value: unknown;
    try {
      value = JSON.parse(utf8.decode(bytes));
    } catch (error) {
      throw new ApiError(400, `the body isn't valid JSON: ${(error as Error).message}`);
    }
    checkShape(value, 0);
    return value;
  }

  /** Uses events, because leaving a `for await` loop would close the socket before the response. */
  async #receive(request: IncomingMessage): Promise<Buffer> {
    const { bodyBytes, uploadBytes, stallMs } = this.#limits;
    const tooLarge = () => new ApiError(413, `the body is larger than ${bodyBytes} bytes`);
    const incomplete = () => new ApiError(408, "the body didn't arrive completely");
    if (Number(request.headers["content-length"]) > bodyBytes) throw tooLarge();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const chunks: Buffer[] = [];
    let length = 0;
    const take = (chunk: Buffer): void => {
      chunks.push(chunk);
      length += chunk.length;
      this.#heldBytes += chunk.length;
      if (length > bodyBytes) reject(tooLarge());
      else if (this.#heldBytes > uploadBytes) {
        reject(new ApiError(503, "too many uploads are in progress; try again later"));
      }
    };
    const cutOff = (): void => (request.readableEnded ? resolve() : reject(incomplete()));
    const deadline = setTimeout(cutOff, stallMs);
    request.on("data", take).once("end", resolve).once("close", cutOff);
    try {
      await promise;
      return Buffer.concat(chunks);
    } finally {
      clearTimeout(deadline);
      request.off("data", take);
      chunks.length = 0;
      this.#heldBytes -= length;
    }
  }
}

function checkShape(value: unknown, depth: number): void {
  if (typeof value !== "object" || value === null) return;
  if (depth === DEPTH_MAX) {
    throw new ApiError(400, `the body is nested more than ${DEPTH_MAX} levels deep`);
  }
  if (Object.hasOwn(value, "__proto__")) {
    throw new ApiError(400, 'the body has a field named "__proto__"');
  }
  for (const each of Object.values(value)) checkShape(each, depth + 1);
}

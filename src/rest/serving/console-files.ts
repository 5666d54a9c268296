// Serves the console's files under /console/. They contain no data, so they need no login.

import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { ApiError } from "../errors.ts";
import { accepts, encoders } from "./compression.ts";

/** Loads the files by their relative path, such as `index.html`. */
export type ConsoleFiles = () => Promise<ReadonlyMap<string, Uint8Array>>;

const INDEX = "index.html";
/** The name of each file in this folder changes with its content. */
const ASSETS = "assets/";

const types = new Map([
  ["html", "text/html; charset=utf-8"],
  ["js", "text/javascript; charset=utf-8"],
  ["css", "text/css; charset=utf-8"],
  ["svg", "image/svg+xml"],
  ["png", "image/png"],
  ["txt", "text/plain; charset=utf-8"],
]);

const policy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self' data:",
  "font-src 'self'",
  "connect-src 'self'",
  "base-uri 'self'",
  "form-action 'self'",
  "frame-ancestors 'none'",
].join("; ");

type ServedFile = {
  readonly name: string;
  readonly bytes: Uint8Array;
  readonly encoded: { br?: Promise<Uint8Array>; gzip?: Promise<Uint8Array> };
};

export function serveConsole(app: FastifyInstance, load: ConsoleFiles, basePath: string): void {
  let loading: Promise<ReadonlyMap<string, ServedFile>> | undefined;
  const handler = async ({ params }: FastifyRequest, reply: FastifyReply) => {
    loading ??= load().then((files) => prepare(files, basePath));
    const files = await loading.catch((error: unknown) => {
      loading = undefined;
      throw error;
    });
    const { "*": path = "" } = params as { "*"?: string };
    // Any other path is a page, even if it ends like a file name: topics/orders.js
    const file = files.get(path) ?? (path.startsWith(ASSETS) ? undefined : files.get(INDEX));
    if (file === undefined) throw new ApiError(404, `the console has no file "${path}"`);
    return await send(reply, file);
  };
  app.get("/", (_, reply) => reply.redirect(`${basePath}/console/`));
  app.get("/console", handler);
  app.get("/console/*", handler);
}

function prepare(files: ReadonlyMap<string, Uint8Array>, basePath: string) {
  const served = new Map<string, ServedFile>();
  for (const [name, content] of files) {
    const bytes = name === INDEX ? withBase(content, basePath) : content;
    served.set(name, { name, bytes, encoded: {} });
  }
  return served;
}

function withBase(page: Uint8Array, basePath: string): Uint8Array {
  const text = new TextDecoder().decode(page);
  return Buffer.from(text.replace('<base href="/', `<base href="${basePath}/`));
}

async function send(reply: FastifyReply, { name, bytes, encoded }: ServedFile) {
  const encoding = (["br", "gzip"] as const).find((each) => accepts(reply.request.raw, each));
  const body = encoding ? await (encoded[encoding] ??= encoders[encoding](bytes)) : bytes;
  return await reply
    .headers({
      "content-type": types.get(name.split(".").at(-1)!) ?? "application/octet-stream",
      "cache-control": name.startsWith(ASSETS) ? "public, max-age=31536000, immutable" : "no-cache",
      "content-security-policy": policy,
      vary: "accept-encoding",
      ...(encoding && { "content-encoding": encoding }),
    })
    .send(body);
}

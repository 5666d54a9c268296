// Sends requests that `fetch` refuses to send: with any header, from any loopback address, or cut off.

import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request } from "node:http";
import type { RequestOptions } from "node:https";
import { request as secureRequest } from "node:https";
import { connect } from "node:net";
import { buffer } from "node:stream/consumers";

export async function send(url: string, options: RequestOptions = {}, body?: string | Buffer) {
  const sent = (url.startsWith("https:") ? secureRequest : request)(url, options).end(body);
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  const bytes = await buffer(response);
  const { statusCode: status, headers } = response;
  const text = bytes.toString();
  const isJson = headers["content-type"]?.includes("json") && !headers["content-encoding"];
  return { status, headers, bytes, text, body: isJson && text ? JSON.parse(text) : undefined };
}

/** Writes text to a new connection, and leaves the connection open. */
export function openSocket(url: string, text: string) {
  const socket = connect(Number(new URL(url).port), "127.0.0.1");
  socket.on("error", () => {}).write(text);
  return socket;
}

export function basic(username: string, password: string) {
  return { authorization: `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}` };
}

/** Returns the header with which a browser would send a response's cookies back. */
export function cookiesOf({ headers }: Pick<IncomingMessage, "headers">) {
  return { cookie: (headers["set-cookie"] ?? []).map((each) => each.split(";")[0]).join("; ") };
}

// Listens, and tells the main thread where, or why not.

import type { AddressInfo } from "node:net";
import type { MessagePort } from "node:worker_threads";
import { errorText } from "../../protocol/src/base/error-text.ts";
import type { HttpSettings } from "../config/http-config.ts";
import { linkToNode } from "./node-link.ts";
import type { Route } from "./route.ts";
import { httpServer } from "./server.ts";

export type HttpThreadData = {
  readonly settings: HttpSettings;
  readonly node: MessagePort;
  readonly news: MessagePort;
};

/** What the thread tells by itself. */
export type HttpNews =
  | { readonly news: "listening"; readonly port: number }
  | { readonly news: "cannotListen"; readonly reason: string }
  | { readonly news: "failed"; readonly error: string };

export function serveHttp(data: HttpThreadData, routes: readonly Route[]): void {
  const { settings, node, news } = data;
  const tell = (what: HttpNews): void => news.postMessage(what);
  const server = httpServer(settings, routes, linkToNode(node), (error) => {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    tell({ news: "failed", error: text });
  });
  server.on("error", (error) => tell({ news: "cannotListen", reason: errorText(error) }));
  // Without a host Node takes all addresses, those of IPv6 too where there are any.
  const host = settings.host === "::" ? undefined : settings.host;
  server.listen(settings.port, host, () => {
    const { port } = server.address() as AddressInfo;
    tell({ news: "listening", port });
  });
}

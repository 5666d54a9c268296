// A stand-in for Kafka Connect's REST API, with one healthy and one failed connector.

import { once } from "node:events";
import type { RequestListener } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

export const FAILED_CONNECTOR = "<b>orders</b>/to db?";

const trace = `org.apache.kafka.connect.errors.ConnectException: <img src=x> login with hunter2 failed
\tat jdbc:postgresql://app:url-secret@db/shop?password=query-secret&ssl=true
\tat io.example.JdbcSinkTask.put(JdbcSinkTask.java:88)`;

function connectorsOf(hasFailed: boolean) {
  const running = { state: "RUNNING", worker_id: "10.0.4.17:8083" };
  const second = hasFailed ? { ...running, state: "FAILED", trace } : running;
  return {
    [FAILED_CONNECTOR]: {
      status: {
        type: "sink",
        connector: running,
        tasks: [
          { id: 0, ...running },
          { id: 1, ...second },
        ],
      },
      info: {
        config: { "connector.class": "io.example.JdbcSink", "connection.password": "hunter2" },
      },
    },
    "web-logs": {
      status: { type: "source", connector: running, tasks: [{ id: 0, ...running }] },
      info: { config: { "connector.class": "FileStreamSource" } },
    },
  };
}

export async function mockConnect() {
  const requests: { readonly line: string; readonly authorization: string | undefined }[] = [];
  const behavior: { hasFailed: boolean; instead?: RequestListener | undefined } = {
    hasFailed: true,
  };
  const server = createServer((request, response) => {
    const { method, url = "", headers } = request;
    requests.push({ line: `${method} ${url}`, authorization: headers.authorization });
    if (behavior.instead) return behavior.instead(request, response);
    if (method === "GET")
      return void response.end(JSON.stringify(connectorsOf(behavior.hasFailed)));
    const name = decodeURIComponent(url.split("/")[2]!);
    if (name === FAILED_CONNECTOR) behavior.hasFailed = false;
    response.writeHead(Object.hasOwn(connectorsOf(false), name) ? 202 : 404).end("{}");
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    behavior,
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

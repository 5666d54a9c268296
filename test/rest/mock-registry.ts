// A schema registry on loopback that serves the two lookups of Confluent's API.

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

type Reference = { readonly name: string; readonly subject: string; readonly version: number };
type Entry = { subject: string; version: number; id: number; schema: string };

/** Requires the login that its `url` has. */
export async function mockRegistry() {
  const entries: Entry[] = [];
  const requests: string[] = [];
  /** Responses wait for `gate`. */
  const state = { gate: Promise.resolve() };
  const server = createServer(({ url = "", headers }, response) => {
    requests.push(url);
    const found = entries.findLast(({ id, subject, version }) => {
      const versions = `/subjects/${encodeURIComponent(subject)}/versions`;
      return [`/schemas/ids/${id}`, `${versions}/${version}`, `${versions}/latest`].includes(url);
    });
    const isKnown = headers.authorization === `Basic ${btoa("ann:s3cret@/")}`;
    response.statusCode = !isKnown ? 401 : found === undefined ? 404 : 200;
    const body = JSON.stringify((isKnown && found) || { error_code: 40403 });
    void state.gate.then(() => response.end(body));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: `http://ann:s3cret%40%2F@127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    state,
    /** Registers the subject's next version and returns its id. An object is an Avro schema. */
    add(subject: string, schema: object | string, schemaType?: string, references?: Reference[]) {
      const version = entries.filter((entry) => entry.subject === subject).length + 1;
      const text = typeof schema === "string" ? schema : JSON.stringify(schema);
      const entry = { subject, version, id: entries.length + 1, schema: text };
      return entries.push({ ...entry, ...{ schemaType, references } });
    },
    close(): void {
      server.close();
      server.closeAllConnections();
    },
  };
}

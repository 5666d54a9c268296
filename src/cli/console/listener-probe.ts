// Asks a cluster's listener, without logging in, whether it responds and which logins it offers.

import { settingsOf } from "../../../clients/node/src/api/client-settings.ts";
import { connectFailure } from "../../../clients/node/src/api/connect-failure.ts";
import { Cluster } from "../../../clients/node/src/cluster.ts";
import type { ApiPair } from "../../../clients/node/src/connection.ts";
import type { KafkaOptions } from "../../../clients/node/src/index.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import { realRandom } from "../../../protocol/src/adapters/random.ts";
import { tcpDialer } from "../../../protocol/src/adapters/tcp.ts";
import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from "../../../protocol/src/kafka/messages/17-sasl-handshake.ts";
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from "../../../protocol/src/kafka/messages/18-api-versions.ts";
import type { Draft, Infer, Message, Shape } from "../../../protocol/src/kafka/schema.ts";
import { ApiError } from "../../rest/errors.ts";
import { inOptions } from "../frame/connect.ts";

const TIMEOUT_MS = 5_000;
const ports = { sockets: tcpDialer, clock: realClock, random: realRandom };

export async function ping(options: KafkaOptions): Promise<void> {
  const api = { request: ApiVersionsRequest, response: ApiVersionsResponse };
  await askAny(options, api, { clientSoftwareName: "gofka", clientSoftwareVersion: "0" });
}

/** A broker rejects an unknown mechanism with the list of its own, which is empty without SASL. */
export async function mechanismsOf(options: KafkaOptions): Promise<readonly string[]> {
  const api = { request: SaslHandshakeRequest, response: SaslHandshakeResponse };
  return (await askAny(options, api, { mechanism: "GOFKA-CONSOLE-PROBE" })).mechanisms;
}

/** Asks all bootstrap brokers at once, so one that hangs causes no delay. */
async function askAny<Q extends Shape, R extends Shape>(
  options: KafkaOptions,
  api: ApiPair<Q, R>,
  body: Draft<Message<Q>>,
): Promise<Infer<Message<R>>> {
  const settings = settingsOf({ ...options, connectionTimeout: TIMEOUT_MS }, ports);
  const { clientId, tls } = settings;
  const addresses = await settings.brokers();
  const clients = addresses.map(
    (address) =>
      new Cluster(ports, { bootstrap: [address], clientId, tls, requestTimeoutMs: TIMEOUT_MS }),
  );
  try {
    return await new Promise((resolve, reject) => {
      let left = clients.length;
      for (const client of clients) {
        client.callAny(api, body, (outcome) => {
          if (outcome.ok) return resolve(outcome.value);
          const { message } = connectFailure(addresses, client.lastFault ?? outcome, settings);
          if (--left === 0) reject(new ApiError(503, inOptions(message), 50003));
        });
      }
    });
  } finally {
    for (const client of clients) client.close();
  }
}

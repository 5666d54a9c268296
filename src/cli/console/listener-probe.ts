// Asks a cluster's listener, without logging in, whether it responds and which logins it offers.

import { settingsOf } from "../../../clients/node/src/api/client-settings.ts";
import { connectFailure } from "../../../clients/node/src/api/connect-failure.ts";
import { ClientConnection } from "../../../clients/node/src/connection.ts";
import type { KafkaOptions } from "../../../clients/node/src/index.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import { realRandom } from "../../../protocol/src/adapters/random.ts";
import { tcpDialer } from "../../../protocol/src/adapters/tcp.ts";
import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from "../../../protocol/src/kafka/messages/17-sasl-handshake.ts";
import { ApiError } from "../../rest/errors.ts";
import { inOptions } from "../frame/connect.ts";

const TIMEOUT_MS = 5_000;
const limits = { requestTimeoutMs: TIMEOUT_MS, responseBytesMax: 1024 * 1024 };
const ports = { sockets: tcpDialer, clock: realClock, random: realRandom };
const handshakeApi = { request: SaslHandshakeRequest, response: SaslHandshakeResponse };

/** Sends only the ApiVersions that opens a connection. Kafka rejects a second one before a login. */
export function ping(options: KafkaOptions): Promise<void> {
  return askAny(options, (_connection, resolve) => resolve());
}

/** A broker rejects an unknown mechanism with the list of its own, which is empty without SASL. */
export function mechanismsOf(options: KafkaOptions): Promise<readonly string[]> {
  return askAny(options, (connection, resolve) => {
    connection.request(handshakeApi, { mechanism: "GOFKA-CONSOLE-PROBE" }, (outcome) => {
      if (outcome.ok) resolve(outcome.value.mechanisms);
      else connection.close();
    });
  });
}

/** Asks all bootstrap brokers at once, so one that hangs causes no delay. */
async function askAny<T = void>(
  options: KafkaOptions,
  ask: (connection: ClientConnection, resolve: (answer: T) => void) => void,
): Promise<T> {
  const settings = settingsOf({ ...options, connectionTimeout: TIMEOUT_MS }, ports);
  const { clientId, tls } = settings;
  const addresses = await settings.brokers();
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  let open = addresses.length;
  const connections = addresses.map((address) => {
    const introduced = (): void => ask(connection, resolve);
    const own = { ...limits, clientId, tls, introduced };
    const connection: ClientConnection = new ClientConnection(ports, address, own, (fault) => {
      const { message } = connectFailure(addresses, fault, settings);
      if (--open === 0) reject(new ApiError(503, inOptions(message), 50003));
    });
    return connection;
  });
  try {
    return await promise;
  } finally {
    for (const connection of connections) connection.close();
  }
}

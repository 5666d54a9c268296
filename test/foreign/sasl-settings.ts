// Settings that make both Kafka and Gofka require a SASL login on the one listener that the runners
// use.

import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from "../../protocol/src/kafka/messages/17-sasl-handshake.ts";
import {
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from "../../protocol/src/kafka/messages/36-sasl-authenticate.ts";
import { RawConnection } from "./raw-connection.ts";

const KAFKAS = "org.apache.kafka.common.security";
const users =
  'username="admin" password="admin-secret" user_admin="admin-secret" user_alice="hers"';

export const loggingIn: Readonly<Record<string, string>> = {
  "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
  "inter.broker.listener.name": "PLAINTEXT",
  "sasl.mechanism.inter.broker.protocol": "PLAIN",
  "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256",
  "listener.name.plaintext.plain.sasl.jaas.config": `${KAFKAS}.plain.PlainLoginModule required ${users};`,
  "listener.name.plaintext.scram-sha-256.sasl.jaas.config": `${KAFKAS}.scram.ScramLoginModule required;`,
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:admin;User:ANONYMOUS",
  "delegation.token.secret.key": "shared",
};

/** Properties for Java tools that log in as admin with PLAIN. */
export const adminProperties = [
  "security.protocol=SASL_PLAINTEXT",
  "sasl.mechanism=PLAIN",
  `sasl.jaas.config=${KAFKAS}.plain.PlainLoginModule required username="admin" password="admin-secret";`,
].join("\n");

/** Properties for Java tools that log in with a delegation token. */
export const tokenProperties = (tokenId: string, code: string): string =>
  [
    "security.protocol=SASL_PLAINTEXT",
    "sasl.mechanism=SCRAM-SHA-256",
    `sasl.jaas.config=${KAFKAS}.scram.ScramLoginModule required username="${tokenId}" password="${code}" tokenauth="true";`,
  ].join("\n");

const handshake = { request: SaslHandshakeRequest, response: SaslHandshakeResponse };
const authenticate = { request: SaslAuthenticateRequest, response: SaslAuthenticateResponse };

export async function openAs(
  bootstrap: string,
  user: string,
  password: string,
): Promise<RawConnection> {
  const connection = await RawConnection.open(bootstrap);
  await connection.ask(handshake, 1, { mechanism: "PLAIN" });
  const authBytes = new TextEncoder().encode(`\0${user}\0${password}`);
  const { errorCode, errorMessage } = await connection.ask(authenticate, 2, { authBytes });
  if (errorCode !== 0) throw new Error(errorMessage ?? String(errorCode));
  return connection;
}

// The settings files that `gofka secure` writes: one for the node, and one per client library.

import type { InitialUser } from "../../config/login-config.ts";
import { initialUserText } from "../../config/login-config.ts";
import type { SecureArguments } from "./arguments.ts";

export type Admin = { readonly name: string; readonly password: string };

/** Paths of PEM files. */
export type NodePlaces = {
  readonly node: string;
  readonly clientsAuthority: string;
  readonly peer: string;
  readonly nodesAuthority: string;
};

export const MECHANISM = "SCRAM-SHA-512";

/**
 * Escapes a path for a .properties file, where a backslash starts an escape and Java reads Latin-1.
 */
function escaped(path: string): string {
  return path
    .replaceAll("\\", "\\\\")
    .replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

export function nodeProperties(
  { nodeId, port, voters }: Pick<SecureArguments, "nodeId" | "port" | "voters">,
  places: NodePlaces,
  admin: InitialUser,
): string {
  return `# Clients log in by ${MECHANISM} over TLS. Made by gofka secure.
node.id=${nodeId}
listeners=SASL_SSL://:${port}
inter.broker.listener.name=SASL_SSL
sasl.enabled.mechanisms=${MECHANISM}
ssl.keystore.type=PEM
ssl.keystore.location=${escaped(places.node)}
ssl.truststore.type=PEM
ssl.truststore.location=${escaped(places.clientsAuthority)}

# The first user, who may do everything and makes the others. Holds no password.
gofka.initial.users=${initialUserText(admin)}
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:${admin.name}

# Between several nodes, with certificates that no client has, and that name node ${nodeId}.
${quorumProperties(nodeId, voters)}listener.security.protocol.map=SASL_SSL:SASL_SSL,CONTROLLER:SSL
listener.name.controller.ssl.keystore.location=${escaped(places.peer)}
listener.name.controller.ssl.truststore.location=${escaped(places.nodesAuthority)}
`;
}

function quorumProperties(nodeId: number, voters: string | null): string {
  if (voters === null) return "";
  const isVoter = voters.split(",").some((voter) => voter.startsWith(`${nodeId}@`));
  return `controller.quorum.voters=${voters}\n${isVoter ? "" : "process.roles=broker\n"}`;
}

/**
 * Returns the contents by file name. `authority` is the CA certificate's path, and `pem` its
 * contents.
 */
export function clientFiles(
  { name, password }: Admin,
  authority: string,
  pem: string,
): Readonly<Record<string, string>> {
  const jaas = "org.apache.kafka.common.security.scram.ScramLoginModule required";
  const asJson = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;
  return {
    "client-java.properties": `security.protocol=SASL_SSL
sasl.mechanism=${MECHANISM}
sasl.jaas.config=${jaas} username="${name}" password="${password}";
ssl.truststore.type=PEM
ssl.truststore.location=${escaped(authority)}
`,
    "client-librdkafka.properties": `security.protocol=SASL_SSL
sasl.mechanisms=${MECHANISM}
sasl.username=${name}
sasl.password=${password}
ssl.ca.location=${authority}
`,
    "client-kafkajs.json": asJson({
      ssl: { ca: [pem] },
      sasl: { mechanism: MECHANISM.toLowerCase(), username: name, password },
    }),
    "client-python.json": asJson({
      security_protocol: "SASL_SSL",
      sasl_mechanism: MECHANISM,
      sasl_plain_username: name,
      sasl_plain_password: password,
      ssl_cafile: authority,
    }),
  };
}

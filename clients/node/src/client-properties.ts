// Converts Kafka client properties, as found in `--command-config` files, to options for `new
// Kafka()`.
//
//   kafkaOptionsFrom(readFileSync("client.properties"), { brokers: "localhost:9092" })
//
// Producer, consumer and unknown properties are ignored. A property is rejected if ignoring it
// would make the connection less secure than the file specifies.

import { decodeText } from "../../../protocol/src/base/decode-text.ts";
import { parseJaas } from "../../../protocol/src/properties/jaas.ts";
import { parseProperties } from "../../../protocol/src/properties/server-properties.ts";
import type { KafkaOptions, PemOrStore, SaslOptions, TlsOptions } from "./api/kafka-options.ts";
import type { TokenSupply } from "./oauth-properties.ts";
import { tokenSourceOf } from "./oauth-properties.ts";

type Properties = Readonly<Record<string, string>>;

/**
 * Options in `given`, such as command-line flags, override the file. `tokensFrom` fetches
 * OAUTHBEARER tokens. Throws a `TypeError` that names the invalid property.
 */
export function kafkaOptionsFrom(
  file: string | Uint8Array | Properties,
  given: Partial<KafkaOptions>,
  tokensFrom: TokenSupply,
): KafkaOptions {
  const properties = propertiesOf(file);
  const { tls, isLogin } = protocolOf(properties["security.protocol"]);
  const requestTimeout = numberOf(properties, "request.timeout.ms");
  const clientId = properties["client.id"];
  const guarded = {
    ...(tls ? { ssl: tlsOf(properties) } : {}),
    ...(isLogin ? { sasl: saslOf(properties, tokensFrom) } : {}),
  };
  const brokers = given.brokers ?? properties["bootstrap.servers"];
  if (brokers === undefined) {
    throw new TypeError("the properties don't list any brokers: add bootstrap.servers=host:port");
  }
  return {
    ...(clientId === undefined ? {} : { clientId }),
    ...(requestTimeout === undefined ? {} : { requestTimeout }),
    ...guarded,
    ...given,
    brokers,
  };
}

function propertiesOf(file: string | Uint8Array | Properties): Properties {
  if (typeof file === "object" && !(file instanceof Uint8Array)) return file;
  const parsed = parseProperties(typeof file === "string" ? file : decodeText(file).text);
  if ("problems" in parsed) throw new TypeError(parsed.problems.join("\n"));
  return parsed.properties;
}

function protocolOf(name = "PLAINTEXT"): { readonly tls: boolean; readonly isLogin: boolean } {
  const protocol = name.trim().toUpperCase();
  const known = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"];
  if (!known.includes(protocol)) {
    throw new TypeError(`security.protocol=${name} has to be one of ${known.join(", ")}`);
  }
  return { tls: protocol.endsWith("SSL"), isLogin: protocol.startsWith("SASL_") };
}

function numberOf(properties: Properties, key: string): number | undefined {
  const text = properties[key];
  if (text === undefined) return undefined;
  const value = Number(text);
  if (Number.isInteger(value) && value > 0) return value;
  throw new TypeError(`${key}=${text} has to be a number above 0`);
}

// ---------------------------------------------------------------- TLS

function tlsOf(properties: Properties): TlsOptions {
  const key = properties["ssl.keystore.key"] ?? storeOf(properties, "keystore");
  const cert = properties["ssl.keystore.certificate.chain"] ?? storeOf(properties, "keystore");
  const ca = properties["ssl.truststore.certificates"] ?? storeOf(properties, "truststore");
  const passphrase = properties["ssl.key.password"];
  const algorithm = properties["ssl.endpoint.identification.algorithm"] ?? "https";
  if (algorithm !== "" && algorithm.toLowerCase() !== "https") {
    throw new TypeError(
      `ssl.endpoint.identification.algorithm=${algorithm} has to be https, or empty for no check`,
    );
  }
  return {
    ...(ca === undefined ? {} : { ca }),
    ...(key === undefined || cert === undefined ? {} : { key, cert }),
    ...(passphrase === undefined ? {} : { passphrase }),
    checkHostname: algorithm !== "",
  };
}

function storeOf(properties: Properties, store: "keystore" | "truststore"): PemOrStore | undefined {
  const file = properties[`ssl.${store}.location`];
  if (file === undefined || file === "") return undefined;
  const password = properties[`ssl.${store}.password`];
  return password === undefined ? { file } : { file, password };
}

// ---------------------------------------------------------------- SASL

function saslOf(properties: Properties, tokensFrom: TokenSupply): SaslOptions {
  const mechanism = (properties["sasl.mechanism"] ?? "GSSAPI").trim().toUpperCase();
  const options = jaasOf(properties);
  if (mechanism === "OAUTHBEARER") {
    const source = tokenSourceOf(properties, options ?? new Map());
    return { mechanism, oauthBearerProvider: tokensFrom(source) };
  }
  if (options === undefined) {
    throw new TypeError(
      "sasl.jaas.config is missing: set it to the login module with the username and password",
    );
  }
  const option = (name: string): string => {
    const value = options.get(name);
    if (value !== undefined) return value;
    throw new TypeError(`sasl.jaas.config: ${mechanism} needs ${name}="..."`);
  };
  switch (mechanism) {
    case "PLAIN":
    case "SCRAM-SHA-256":
    case "SCRAM-SHA-512": {
      const isToken = options.get("tokenauth")?.toLowerCase() === "true";
      const login = { username: option("username"), password: option("password") };
      return { mechanism, ...login, ...(isToken && { delegationToken: true }) };
    }
    default:
      throw new TypeError(
        `sasl.mechanism=${mechanism} is not supported; use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER`,
      );
  }
}

function jaasOf({ "sasl.jaas.config": jaas }: Properties): ReadonlyMap<string, string> | undefined {
  if (jaas === undefined) return undefined;
  const entry = parseJaas(jaas);
  if (typeof entry === "string") throw new TypeError(`sasl.jaas.config: ${entry}`);
  return entry.options;
}

// Validates the options of `new Kafka()` and converts them to internal settings, so that mistakes
// surface at startup instead of on the first connection.

import type { StoreSource, TlsDialOptions } from "../../../../protocol/src/base/tls-settings.ts";
import type { SocketAddress } from "../../../../protocol/src/ports.ts";
import type { ClientOptions } from "../cluster.ts";
import type { ClientPorts } from "../connection.ts";
import type { Credentials } from "../login.ts";
import { ClientLogin } from "../login.ts";
import type { Rules } from "./given-options.ts";
import {
  aBoolean,
  aFunction,
  aNumberFrom,
  anObject,
  anything,
  aText,
  checkEntry,
  checkGiven,
  needed,
} from "./given-options.ts";
import type {
  ClientLogger,
  KafkaOptions,
  PemOrStore,
  RetryOptions,
  SaslOptions,
  TlsOptions,
} from "./kafka-options.ts";

export type FullPorts = ClientPorts & Required<Pick<ClientPorts, "random">>;

/** Settings shared by all clients of one `Kafka` instance. */
export type ClientSettings = {
  readonly ports: FullPorts;
  readonly brokers: () => Promise<readonly SocketAddress[]>;
  readonly clientId: string;
  readonly tls: TlsDialOptions | undefined;
  readonly login: ClientLogin | undefined;
  readonly connectWithinMs: number;
  readonly requestTimeoutMs: number;
  /** Retries are limited by either attempts or time. The other limit is Infinity. */
  readonly attemptsMax: number;
  readonly retryWithinMs: number;
  readonly pauses: RetryPauses;
  /** The `retry` option, unmodified. */
  readonly retry: RetryOptions;
  readonly logger: ClientLogger;
};

/** Backoff settings, in the form that `Cluster` takes. */
export type RetryPauses = Pick<
  ClientOptions,
  "retryBackoffMs" | "retryBackoffMsMax" | "retryMultiplier"
>;

const rules = {
  brokers: anything,
  clientId: aText,
  ssl: anything,
  sasl: anObject,
  socketFactory: aFunction,
  connectionTimeout: aNumberFrom(0),
  requestTimeout: aNumberFrom(1),
  retry: anObject,
  logger: anObject,
};
export const retryRules: Rules = {
  retries: aNumberFrom(0),
  initialRetryTime: aNumberFrom(0),
  multiplier: aNumberFrom(0),
  maxRetryTime: aNumberFrom(0),
  factor: aNumberFrom(0),
  restartOnFailure: aFunction,
};
const tlsRules = {
  ca: anything,
  cert: anything,
  key: anything,
  passphrase: aText,
  servername: aText,
  rejectUnauthorized: aBoolean,
  checkHostname: aBoolean,
};

/** Matches the Java producer's `delivery.timeout.ms`. */
const RETRY_WITHIN_MS = 120_000;

const nothing = (): void => {};
const silent: ClientLogger = { debug: nothing, info: nothing, warn: nothing, error: nothing };

/** `logger` is the fallback if the options don't include one. */
export function settingsOf(
  options: KafkaOptions,
  ports: FullPorts,
  logger: ClientLogger = silent,
): ClientSettings {
  checkGiven("new Kafka()", options, rules);
  const { brokers, ssl = false, sasl, retry = {} } = options;
  checkGiven("retry", retry, retryRules);
  if (brokers === undefined) throw new TypeError('new Kafka() needs brokers: ["host:port"]');
  if (typeof brokers !== "function") addressesOf(brokers);
  const credentials = sasl && credentialsOf(sasl);
  return {
    ports: portsFor(options, ports),
    brokers: async () => addressesOf(typeof brokers === "function" ? await brokers() : brokers),
    clientId: options.clientId ?? "gofka-client",
    tls: ssl === false ? undefined : tlsOf(ssl === true ? {} : ssl),
    login: credentials && new ClientLogin(credentials, (length) => ports.random.bytes(length)),
    connectWithinMs: options.connectionTimeout ?? 10_000,
    requestTimeoutMs: options.requestTimeout ?? 30_000,
    ...patienceOf(retry),
    pauses: pausesOf(retry),
    retry,
    logger: options.logger === undefined ? logger : loggerOf(options.logger),
  };
}

function portsFor({ socketFactory, ssl: given }: KafkaOptions, ports: FullPorts): FullPorts {
  if (socketFactory === undefined) return ports;
  const ssl = given === true ? {} : given || undefined;
  const sockets = ports.sockets.through?.(({ host, port }, onConnect) =>
    socketFactory({ host, port, ssl, onConnect }),
  );
  if (sockets === undefined) throw new TypeError("socketFactory needs a real network");
  return { ...ports, sockets };
}

/** Tolerates a logger that lacks some of the methods. */
function loggerOf(given: Partial<ClientLogger>): ClientLogger {
  return {
    debug: (text) => given.debug?.(text),
    info: (text) => given.info?.(text),
    warn: (text) => given.warn?.(text),
    error: (text) => given.error?.(text),
  };
}

/** Returns only the backoff settings that the application set. */
export function pausesOf(retry: RetryOptions = {}): RetryPauses {
  const { initialRetryTime, multiplier, maxRetryTime } = retry;
  return {
    ...(initialRetryTime !== undefined && { retryBackoffMs: initialRetryTime }),
    ...(multiplier !== undefined && { retryMultiplier: multiplier }),
    ...(maxRetryTime !== undefined && { retryBackoffMsMax: maxRetryTime }),
  };
}

export function patienceOf({
  retries,
}: RetryOptions): Pick<ClientSettings, "attemptsMax" | "retryWithinMs"> {
  if (retries === undefined) return { attemptsMax: Infinity, retryWithinMs: RETRY_WITHIN_MS };
  return { attemptsMax: retries + 1, retryWithinMs: Infinity };
}

const PORT_MAX = 65_535;

/** Parses `host:port` and `[::1]:port`. A string may hold several, separated by commas. */
export function addressesOf(brokers: string | readonly string[]): readonly SocketAddress[] {
  const names = [brokers].flat().flatMap((each) => String(each).split(","));
  const addresses = names.filter((name) => name.trim() !== "").map(addressOf);
  if (addresses.length === 0) {
    throw new TypeError('brokers is empty: name at least one, as in ["localhost:9092"]');
  }
  return addresses;
}

function addressOf(given: string): SocketAddress {
  const name = given.trim();
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:/\s]+)):(\d+)$/.exec(name) ?? [];
  const host = bracketed ?? plain;
  if (host !== undefined && Number(port) > 0 && Number(port) <= PORT_MAX) {
    return { host, port: Number(port) };
  }
  if (host !== undefined) {
    throw new TypeError(
      `brokers: "${name}" has an invalid port: it has to be from 1 to ${PORT_MAX}`,
    );
  }
  const bare = name.replace(/^\w+:\/\//, "").replace(/\/.*$/, "");
  throw new TypeError(`brokers: "${name}" is not host:port; write it like "${likelyMeant(bare)}"`);
}

function likelyMeant(text: string): string {
  // Without brackets, a final group of four or five digits is probably a port, not part of the
  // address.
  const ipv6 = /^\[([^\]]+)\](?::(\d+))?|^(.*:.*:.*[^:]):(\d{4,5})$|^(.*:.*:.*)$/.exec(text);
  if (ipv6 !== null) return `[${ipv6[1] ?? ipv6[3] ?? ipv6[5]}]:${ipv6[2] ?? ipv6[4] ?? 9092}`;
  return /:\d+$/.test(text) ? text : `${text.replace(/:.*$/, "") || "localhost"}:9092`;
}

function credentialsOf(sasl: SaslOptions): Credentials {
  const mechanism = String(sasl.mechanism).toUpperCase();
  if ("oauthBearerProvider" in sasl) {
    checkGiven("sasl", sasl, { mechanism: aText, oauthBearerProvider: aFunction });
    if (mechanism !== "OAUTHBEARER") {
      throw new TypeError(`sasl: ${mechanism} takes a username and a password, not a token`);
    }
    const { oauthBearerProvider } = sasl;
    return { mechanism, token: async () => (await oauthBearerProvider()).value };
  }
  const rulesOfSasl = { mechanism: aText, username: aText, password: aText };
  checkGiven("sasl", sasl, { ...rulesOfSasl, delegationToken: aBoolean });
  const { username, password, delegationToken: isToken = false } = sasl;
  if (isToken && !mechanism.startsWith("SCRAM-")) {
    throw new TypeError(`sasl: a delegation token requires SCRAM, not ${mechanism}`);
  }
  switch (mechanism) {
    case "PLAIN":
    case "SCRAM-SHA-256":
    case "SCRAM-SHA-512":
      if (username === undefined || password === undefined) {
        throw new TypeError(`sasl: ${mechanism} needs a username and a password`);
      }
      return { mechanism, username, password, isToken };
    case "OAUTHBEARER":
      throw new TypeError("sasl: OAUTHBEARER needs an oauthBearerProvider");
    default:
      throw new TypeError(
        "sasl: mechanism has to be one of plain, scram-sha-256, scram-sha-512 and oauthbearer",
      );
  }
}

function tlsOf(options: TlsOptions): TlsDialOptions {
  checkGiven("ssl", options, tlsRules);
  const { ca, cert, key, passphrase = null, servername, rejectUnauthorized = true } = options;
  if ((cert === undefined) !== (key === undefined)) {
    throw new TypeError("ssl: set both cert and key, or neither");
  }
  const own = cert && key && { key: storeOf("key", key), certificates: storeOf("cert", cert) };
  return {
    authorities: ca === undefined ? null : storeOf("ca", ca),
    ...(own && { own: { ...own, keyPassword: passphrase } }),
    checksHost: rejectUnauthorized && (options.checkHostname ?? true),
    skipsVerification: !rejectUnauthorized,
    ...(servername === undefined ? {} : { expectedHost: servername }),
  };
}

const utf8 = new TextDecoder();

const storeRules = { file: needed(anything), password: aText };

function storeOf(name: string, given: PemOrStore): StoreSource {
  const texts = typeof given === "string" || given instanceof Uint8Array ? [given] : given;
  if (!Array.isArray(texts)) checkEntry(`ssl: ${name}`, texts, storeRules);
  if ("file" in texts) return { file: texts.file, password: texts.password ?? null };
  const text = texts.map((each) => (typeof each === "string" ? each : utf8.decode(each)));
  return { text: text.join("\n"), password: null };
}

// Reads the OAUTHBEARER token source from Kafka client properties. One of:
//
//   sasl.oauthbearer.token.endpoint.url=https://login.example/token   (with a client id and secret)
//   sasl.oauthbearer.token.endpoint.url=file:///run/secrets/token
//   sasl.jaas.config=...OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="ann";
//
// The last form creates unsigned tokens, for brokers that don't verify signatures.

import type { TokenSource } from "../../../protocol/src/base/token-source.ts";
import type { OAuthToken } from "./api/kafka-options.ts";

/** Creates the token provider that is called for every authentication. */
export type TokenSupply = (source: TokenSource) => () => Promise<OAuthToken>;
type Properties = Readonly<Record<string, string>>;

const URL_KEY = "sasl.oauthbearer.token.endpoint.url";
const CREDENTIALS = "sasl.oauthbearer.client.credentials.client";
const LIFETIME_S = 3_600;
/** Kafka's built-in classes, whose behavior this client implements. Custom classes need Java. */
const HANDLERS = /(^|\.)OAuthBearer(Unsecured)?LoginCallbackHandler$/;
const RETRIEVERS = /(^|\.)(Default|File|ClientCredentials)JwtRetriever$/;

/**
 * Throws a `TypeError` that names the invalid property. `jaas` holds the login module's options.
 */
export function tokenSourceOf(
  properties: Properties,
  jaas: ReadonlyMap<string, string>,
): TokenSource {
  checkClass(properties, "sasl.login.callback.handler.class", HANDLERS);
  checkClass(properties, "sasl.oauthbearer.jwt.retriever.class", RETRIEVERS);
  const url = properties[URL_KEY];
  if (url === undefined) return unsigned(jaas);
  if (!URL.canParse(url) || !/^(file|https?):$/.test(new URL(url).protocol)) {
    throw new TypeError(`${URL_KEY}=${url} has to start with https:// or file://`);
  }
  if (url.startsWith("file:")) return { kind: "file", url };
  const needed = (key: string, option: string): string => {
    const value = properties[key] ?? jaas.get(option);
    if (value !== undefined) return value;
    throw new TypeError(`${key} is missing: ${url} requires client credentials`);
  };
  return {
    kind: "endpoint",
    url,
    clientId: needed(`${CREDENTIALS}.id`, "clientId"),
    clientSecret: needed(`${CREDENTIALS}.secret`, "clientSecret"),
    scope: properties["sasl.oauthbearer.scope"] ?? jaas.get("scope"),
    isUrlEncoded: properties["sasl.oauthbearer.header.urlencode"]?.toLowerCase() === "true",
  };
}

function checkClass(properties: Properties, key: string, known: RegExp): void {
  const name = properties[key];
  if (name === undefined || known.test(name)) return;
  throw new TypeError(
    `${key}=${name} is a Java class, which this client can't run: remove it and set ${URL_KEY}, or pass an oauthBearerProvider to new Kafka()`,
  );
}

const makers: Readonly<Record<string, (text: string) => unknown>> = {
  unsecuredLoginStringClaim_: (text) => text,
  unsecuredLoginNumberClaim_: Number,
  // The first character is the list's separator.
  unsecuredLoginListClaim_: (text) => text.slice(1).split(text.slice(0, 1)),
};

function unsigned(jaas: ReadonlyMap<string, string>): TokenSource {
  const claims: Record<string, unknown> = {};
  for (const [name, text] of jaas) {
    const prefix = Object.keys(makers).find((each) => name.startsWith(each));
    if (prefix !== undefined) claims[name.slice(prefix.length)] = makers[prefix]!(text);
  }
  if (Object.keys(claims).length === 0) {
    throw new TypeError(`${URL_KEY} is missing: set it to the URL of the token endpoint or file`);
  }
  const lifetimeS = Number(jaas.get("unsecuredLoginLifetimeSeconds") ?? LIFETIME_S);
  return { kind: "unsigned", claims, lifetimeS };
}

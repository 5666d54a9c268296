// Signs people in with OpenID Connect's code flow and PKCE. The result is an access token for the
// cluster, which is refreshed for as long as the provider allows.

import * as client from "openid-client";
import { errorText } from "../../../protocol/src/base/error-text.ts";
import { wallMs } from "../../../protocol/src/base/timers.ts";
import type { Credentials, OpenIdChecks, OpenIdProvider } from "../../rest/cluster.ts";
import { ApiError } from "../../rest/errors.ts";
import { unauthorized } from "../../rest/login/credentials.ts";

export type OpenIdSettings = {
  readonly issuer: URL;
  readonly clientId: string;
  /** Undefined for a public client. */
  readonly clientSecret: string | undefined;
  readonly scope: string;
  readonly warn: (text: string) => void;
};

const TIMEOUT_SECONDS = 10;
const CODE_LENGTH_MAX = 100;
/** Fraction of a token's lifetime after which it's refreshed. The client logs in again at 0.85. */
const REFRESH_AFTER = 0.75;
/** Lifetime of a token whose provider doesn't state one. */
const ASSUMED_SECONDS = 300;

export class OpenIdClient implements OpenIdProvider {
  readonly #settings: OpenIdSettings;
  #configuration: client.Configuration | undefined;

  constructor(settings: OpenIdSettings) {
    this.#settings = settings;
  }

  begin(callbackUrl: string, { state, nonce, verifier }: OpenIdChecks): Promise<string> {
    return this.#withProvider(async (configuration) => {
      const parameters = {
        ...{ state, nonce, scope: this.#settings.scope, redirect_uri: callbackUrl },
        code_challenge: await client.calculatePKCECodeChallenge(verifier),
        code_challenge_method: "S256",
      };
      return client.buildAuthorizationUrl(configuration, parameters).href;
    });
  }

  async finish(callbackUrl: URL, { state, nonce, verifier }: OpenIdChecks): Promise<Credentials> {
    const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier };
    const first = await this.#withProvider((configuration) =>
      client.authorizationCodeGrant(configuration, callbackUrl, checks),
    );
    const token = new RefreshedToken(first, (refreshToken) =>
      this.#withProvider((configuration) => client.refreshTokenGrant(configuration, refreshToken)),
    );
    return { kind: "token", token: first.access_token, current: () => token.current() };
  }

  /** Reads the provider's configuration on first use, so the console starts while it's down. */
  async #withProvider<T>(work: (configuration: client.Configuration) => Promise<T>): Promise<T> {
    const { issuer, clientId, clientSecret, warn } = this.#settings;
    try {
      this.#configuration ??= await client.discovery(issuer, clientId, clientSecret, undefined, {
        timeout: TIMEOUT_SECONDS,
        execute: issuer.protocol === "http:" ? [client.allowInsecureRequests] : [],
      });
      return await work(this.#configuration);
    } catch (error) {
      const { error: code, cause } = error as { error?: string; cause?: unknown };
      // Any visitor can choose the code, in the address of the callback.
      const shownCode = code?.slice(0, CODE_LENGTH_MAX).replaceAll(/\s/g, " ");
      const reason = shownCode ?? (cause instanceof Error ? errorText(cause) : undefined);
      warn(
        `OpenID Connect with ${issuer.href}: ${errorText(error)}${reason ? ` (${reason})` : ""}`,
      );
      throw error;
    }
  }
}

type Refresh = (refreshToken: string) => Promise<client.TokenEndpointResponse>;

class RefreshedToken {
  readonly #refresh: Refresh;
  #accessToken = "";
  #refreshToken: string | undefined;
  #refreshAtMs = 0;
  #expiresMs = 0;
  /** Shared, because a provider may accept each refresh token only once. */
  #refreshing: Promise<void> | undefined;

  constructor(first: client.TokenEndpointResponse, refresh: Refresh) {
    this.#refresh = refresh;
    this.#take(first);
  }

  async current(): Promise<string> {
    if (this.#refreshToken !== undefined && wallMs() >= this.#refreshAtMs) {
      this.#refreshing ??= this.#refresh(this.#refreshToken)
        .then(
          (tokens) => this.#take(tokens),
          (error: unknown) => this.#failed(error),
        )
        .finally(() => (this.#refreshing = undefined));
      await this.#refreshing;
    }
    return this.#accessToken;
  }

  #take({ access_token, refresh_token, expires_in }: client.TokenEndpointResponse): void {
    const lifetimeMs = (expires_in ?? ASSUMED_SECONDS) * 1000;
    this.#accessToken = access_token;
    this.#refreshToken = refresh_token ?? this.#refreshToken;
    this.#refreshAtMs = wallMs() + lifetimeMs * REFRESH_AFTER;
    this.#expiresMs = wallMs() + lifetimeMs;
  }

  /** While the provider is merely down, the old token serves until it expires. */
  #failed(error: unknown): void {
    if (error instanceof client.ResponseBodyError) {
      throw unauthorized("the identity provider has ended the session; sign in again");
    }
    if (wallMs() >= this.#expiresMs)
      throw new ApiError(503, "the identity provider isn't responding");
  }
}

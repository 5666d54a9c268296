// An OpenID Connect provider that signs everyone in as one user, and checks PKCE and the secret.

import { createHash, randomUUID } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { TokenIssuer } from "./token-issuer.ts";

export const CLIENT = { id: "console", secret: "client secret" };

export class IdentityProvider {
  readonly issuer = new TokenIssuer();
  /** Override the claims of the tokens that follow. */
  accessClaims = {};
  idClaims = {};
  lifetimeSeconds = 3_600;
  refreshes = 0;
  lastAccessToken = "";
  /** Each is valid once. */
  readonly refreshTokens = new Set<string>();
  /** The authorization request of each code. */
  readonly #codes = new Map<string, URLSearchParams>();
  readonly #server = createServer((request, response) => void this.#answer(request, response));

  static async start(): Promise<IdentityProvider> {
    const provider = new IdentityProvider();
    await once(provider.#server.listen(0, "127.0.0.1"), "listening");
    return provider;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams: query } = new URL(request.url!, this.url);
    if (pathname === "/authorize") {
      const code = randomUUID();
      this.#codes.set(code, query);
      const answer = new URLSearchParams({ code, state: query.get("state")! });
      return void response
        .writeHead(302, { location: `${query.get("redirect_uri")}?${answer.toString()}` })
        .end();
    }
    const body =
      pathname === "/token"
        ? this.#tokens(new URLSearchParams(await text(request)))
        : this.#metadata();
    response.writeHead("error" in body ? 400 : 200, { "content-type": "application/json" });
    response.end(JSON.stringify(body));
  }

  #metadata(): object {
    return {
      issuer: this.url,
      authorization_endpoint: `${this.url}/authorize`,
      token_endpoint: `${this.url}/token`,
      id_token_signing_alg_values_supported: ["ES256"],
    };
  }

  #tokens(form: URLSearchParams): object {
    const asked = this.#codes.get(form.get("code") ?? "");
    this.#codes.delete(form.get("code") ?? "");
    const challenge = createHash("sha256")
      .update(form.get("code_verifier") ?? "")
      .digest("base64url");
    const isRedeemed =
      asked?.get("code_challenge") === challenge &&
      asked.get("redirect_uri") === form.get("redirect_uri");
    const isRefreshed = this.refreshTokens.delete(form.get("refresh_token") ?? "");
    if (form.get("client_secret") !== CLIENT.secret) return { error: "invalid_client" };
    if (!isRedeemed && !isRefreshed) return { error: "invalid_grant" };
    if (isRefreshed) this.refreshes += 1;
    const refresh_token = randomUUID();
    this.refreshTokens.add(refresh_token);
    const exp = Date.now() / 1000 + this.lifetimeSeconds;
    const identity = { iss: this.url, aud: CLIENT.id, nonce: asked?.get("nonce") ?? undefined };
    this.lastAccessToken = this.issuer.token({ exp, ...this.accessClaims });
    return {
      ...{ refresh_token, token_type: "Bearer", expires_in: this.lifetimeSeconds },
      access_token: this.lastAccessToken,
      id_token: this.issuer.token({ ...identity, ...this.idClaims }),
    };
  }
}

// Calls Kafka Connect's REST API. Errors never quote the URL or Connect's response, because both can
// contain secrets.

import Type from "typebox";
import type { Static } from "typebox";
import { Compile } from "typebox/compile";
import { HttpService } from "../../../records/http-service.ts";
import { ApiError } from "../../errors.ts";
import { nullable } from "../../schemas.ts";

const TIMEOUT_MS = 10_000;
const RESPONSE_BYTES_MAX = 16 * 1024 * 1024;

const optionalText = Type.Optional(nullable(Type.String()));
const stateFields = { state: Type.String(), worker_id: optionalText, trace: optionalText };
const Connector = Type.Object({
  status: Type.Optional(
    Type.Object({
      type: optionalText,
      connector: Type.Object(stateFields),
      tasks: Type.Array(Type.Object({ id: Type.Integer(), ...stateFields })),
    }),
  ),
  info: Type.Optional(
    Type.Object({ config: nullable(Type.Record(Type.String(), nullable(Type.String()))) }),
  ),
});
const Connectors = Type.Record(Type.String(), Connector);

export type ReportedConnector = Static<typeof Connector>;

export class ConnectClient {
  readonly #service: HttpService;
  readonly #timeoutMs: number;

  constructor(url: string, timeoutMs = TIMEOUT_MS) {
    const parsed = URL.parse(url);
    if (parsed === null) throw new ApiError(502, "the URL of Kafka Connect is invalid");
    this.#service = new HttpService(parsed, {
      accept: "application/json",
      bytesMax: RESPONSE_BYTES_MAX,
    });
    this.#timeoutMs = timeoutMs;
  }

  /** Returns the connectors by name. */
  async connectors(): Promise<Readonly<Record<string, ReportedConnector>>> {
    const { status, text } = await this.#send("GET", "/connectors?expand=status&expand=info");
    if (status !== 200) throw refusal(status);
    try {
      const found: unknown = JSON.parse(text);
      if (Compile(Connectors).Check(found)) return found;
    } catch {
      // The parser's message quotes the response.
    }
    throw new ApiError(502, "the response isn't a list of connectors; check Kafka Connect's URL");
  }

  /** Restarts a connector and its tasks. */
  async restart(name: string, onlyFailed: boolean): Promise<void> {
    const missing = new ApiError(404, `connector "${name}" doesn't exist`);
    // In a URL, dots would select another path, however they're encoded.
    if (name === "." || name === "..") throw missing;
    const query = `includeTasks=true&onlyFailed=${onlyFailed}`;
    const path = `/connectors/${encodeURIComponent(name)}/restart?${query}`;
    const { status } = await this.#send("POST", path);
    if (status >= 300) throw status === 404 ? missing : refusal(status);
  }

  async #send(method: string, path: string): Promise<{ status: number; text: string }> {
    const signal = AbortSignal.timeout(this.#timeoutMs);
    const { status, text } = await this.#service.send(method, path, signal).catch(() => {
      if (!signal.aborted) throw new ApiError(502, "Kafka Connect can't be reached");
      throw new ApiError(504, `Kafka Connect didn't respond within ${this.#timeoutMs} ms`);
    });
    if (text === null) throw new ApiError(502, "Kafka Connect's response is larger than 16 MiB");
    return { status, text };
  }
}

function refusal(status: number): ApiError {
  if (status === 409) return new ApiError(409, "Kafka Connect is rebalancing; try again");
  if (status === 401 || status === 403) {
    return new ApiError(502, "Kafka Connect rejected the login; check the credentials in its URL");
  }
  const advice = status >= 300 && status < 400 ? "; redirects aren't followed" : "";
  return new ApiError(502, `Kafka Connect responded with status ${status}${advice}`);
}

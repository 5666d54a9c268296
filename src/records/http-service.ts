// Requests to a service beside the cluster, such as a schema registry or Kafka Connect. Responses are
// bounded, and redirects aren't followed.

export class HttpService {
  readonly #base: string;
  readonly #headers: Record<string, string>;
  readonly #bytesMax: number;

  /** Credentials in `url` are sent as Basic authentication. */
  constructor(url: URL, options: { readonly accept: string; readonly bytesMax: number }) {
    this.#base = url.origin + url.pathname.replace(/\/$/, "");
    this.#headers = { accept: options.accept };
    this.#bytesMax = options.bytesMax;
    if (url.username === "" && url.password === "") return;
    // A URL is ASCII once parsed, so each character and each escape is one byte.
    const login = `${url.username}:${url.password}`.replaceAll(
      /%([\da-f]{2})/gi,
      (_, hex: string) => String.fromCharCode(parseInt(hex, 16)),
    );
    this.#headers["authorization"] = `Basic ${btoa(login)}`;
  }

  /** `text` is null if the body is too large. Rejects on a network error, or if `signal` aborts. */
  async send(
    method: string,
    path: string,
    signal: AbortSignal,
  ): Promise<{ status: number; text: string | null }> {
    const options = { method, headers: this.#headers, redirect: "manual", signal } as const;
    // oxlint-disable-next-line no-restricted-globals -- This class is the adapter for HTTP.
    const { status, body } = await fetch(this.#base + path, options);
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for await (const chunk of (body ?? []) as AsyncIterable<Uint8Array>) {
      bytes += chunk.length;
      if (bytes > this.#bytesMax) return { status, text: null };
      chunks.push(chunk);
    }
    return { status, text: Buffer.concat(chunks).toString() };
  }
}

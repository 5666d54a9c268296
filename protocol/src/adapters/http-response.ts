// Reads the body or the error of a `fetch`.

import { errorText } from "../base/error-text.ts";

const CHARS_MAX = 1024 * 1024;

/** Returns null, without reading the rest, if the body is too large. */
export async function textOf(response: Response): Promise<string | null> {
  let text = "";
  const decoder = new TextDecoder();
  for await (const chunk of response.body ?? []) {
    text += decoder.decode(chunk as Uint8Array, { stream: true });
    if (text.length > CHARS_MAX) return null;
  }
  return text;
}

/** `fetch` throws a generic error. The actual reason is in its `cause`. */
export function reasonOf(error: unknown): string {
  return errorText((Object(error) as Error).cause ?? error);
}

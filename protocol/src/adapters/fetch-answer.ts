// What `fetch` gives: the text of an answer, which may be of any length, and the reason of a failure.

import { errorText } from "../base/error-text.ts";

const CHARS_MAX = 1024 * 1024;

/** Null: it is too long, and the rest is left unread. */
export async function textOf(answer: Response): Promise<string | null> {
  let text = "";
  const decoder = new TextDecoder();
  for await (const chunk of answer.body ?? []) {
    text += decoder.decode(chunk as Uint8Array, { stream: true });
    if (text.length > CHARS_MAX) return null;
  }
  return text;
}

/** What `fetch` throws says little; its cause does. */
export function reasonOf(error: unknown): string {
  return errorText((Object(error) as Error).cause ?? error);
}

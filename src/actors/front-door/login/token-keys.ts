// OAuth signing keys by listener. The main thread loads them from the JWKS endpoint. If a token is
// signed by an unknown key, the login waits for a refresh: the issuer may have rotated its keys, or
// they may not be loaded yet.

import type { ReplyTo } from "../../../runtime/actor.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { SharedSignal } from "../../../runtime/routine.ts";
import type { TokenKey } from "../../../security/jwt.ts";
import { readTokenKeys } from "../../../security/jwt.ts";

const noKeys: readonly TokenKey[] = [];
/** Half of the login timeout. */
const WAIT_MS = 5_000;

type KeyRequest = { readonly listener: string };

export class TokenKeys {
  readonly #answer: (replyTo: ReplyTo<KeyRequest>, wanted: KeyRequest) => void;
  readonly #keys = new Map<string, readonly TokenKey[]>();
  /** Fired when a refresh completes, whether or not the keys changed. */
  readonly #awaited = new Map<string, SharedSignal>();
  /** Listeners whose refresh hasn't been requested from the main thread yet. */
  readonly #wanted = new Set<string>();
  #mainThread: ReplyTo<KeyRequest> | undefined;

  constructor(answer: (replyTo: ReplyTo<KeyRequest>, wanted: KeyRequest) => void) {
    this.#answer = answer;
  }

  of(listener: string): readonly TokenKey[] {
    return this.#keys.get(listener) ?? noKeys;
  }

  /**
   * Installs new keys. If they're invalid, keeps the old ones and returns the reason. `jwks` is
   * null if nothing changed.
   */
  take(listener: string, jwks: string | null): string | null {
    const keys = jwks === null ? this.of(listener) : readTokenKeys(jwks);
    if (typeof keys !== "string") this.#keys.set(listener, keys);
    const awaited = this.#awaited.get(listener);
    this.#awaited.delete(listener);
    awaited?.fire();
    return typeof keys === "string" ? keys : null;
  }

  /** Requests a refresh and waits for it, for at most `WAIT_MS`. */
  *refresh(listener: string): Routine<void> {
    let awaited = this.#awaited.get(listener);
    if (awaited === undefined) {
      awaited = new SharedSignal();
      this.#awaited.set(listener, awaited);
      this.#wanted.add(listener);
      this.#requestKeys();
    }
    yield* awaited.wait(WAIT_MS);
    if (this.#awaited.get(listener) === awaited) this.#awaited.delete(listener);
  }

  /** The main thread's long poll. Answered when a listener needs a refresh. */
  onWanted(replyTo: ReplyTo<KeyRequest>): void {
    this.#mainThread = replyTo;
    this.#requestKeys();
  }

  #requestKeys(): void {
    const [listener] = this.#wanted;
    if (this.#mainThread === undefined || listener === undefined) return;
    this.#wanted.delete(listener);
    this.#answer(this.#mainThread, { listener });
    this.#mainThread = undefined;
  }
}

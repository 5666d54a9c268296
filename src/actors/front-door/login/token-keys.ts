// The keys that sign tokens, by listener, as the node's main thread reads them where they are published. A client whose token
// is signed by another key waits while they are read anew: its issuer may have changed them, or nobody has had them yet.

import type { ReplyTo } from "../../../runtime/actor.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { SharedSignal } from "../../../runtime/routine.ts";
import type { TokenKey } from "../../../security/jwt.ts";
import { readTokenKeys } from "../../../security/jwt.ts";

const noKeys: readonly TokenKey[] = [];
/** A login has ten seconds. */
const WAIT_MS = 5_000;

type KeyRequest = { readonly listener: string };

export class TokenKeys {
  readonly #answer: (replyTo: ReplyTo<KeyRequest>, wanted: KeyRequest) => void;
  readonly #keys = new Map<string, readonly TokenKey[]>();
  /** Fired when there are new ones, or is nothing new. */
  readonly #awaited = new Map<string, SharedSignal>();
  /** Listeners that the main thread has not heard of yet. */
  readonly #wanted = new Set<string>();
  #mainThread: ReplyTo<KeyRequest> | undefined;

  constructor(answer: (replyTo: ReplyTo<KeyRequest>, wanted: KeyRequest) => void) {
    this.#answer = answer;
  }

  of(listener: string): readonly TokenKey[] {
    return this.#keys.get(listener) ?? noKeys;
  }

  /** What is wrong with them; then the old ones stay. `jwks` is null when there is nothing new. */
  take(listener: string, jwks: string | null): string | null {
    const keys = jwks === null ? this.of(listener) : readTokenKeys(jwks);
    if (typeof keys !== "string") this.#keys.set(listener, keys);
    const awaited = this.#awaited.get(listener);
    this.#awaited.delete(listener);
    awaited?.fire();
    return typeof keys === "string" ? keys : null;
  }

  /** Resumed when they have been read anew, or that takes too long. */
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

  /** The main thread asks where keys are missing, and is answered when they are. */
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

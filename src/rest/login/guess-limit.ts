// Limits how fast one address can guess passwords and tokens. A broker delays each failed login by
// 100 ms by default, so one Kafka connection at a time gets ten guesses a second. So does the API.

import { setTimeout } from "../../../protocol/src/base/timers.ts";
import { ApiError, apiErrorOf } from "../errors.ts";

const ATTEMPTS_MAX = 10;
const FAILURE_COUNTS_MS = 1_000;

export class GuessLimit {
  /** Logins that are in progress or have just failed, by address. */
  readonly #attempts = new Map<string, number>();

  check(address: string): void {
    if ((this.#attempts.get(address) ?? 0) < ATTEMPTS_MAX) return;
    throw new ApiError(429, "too many login attempts from this address; try again in a second");
  }

  async count<T>(address: string, logIn: () => Promise<T>): Promise<T> {
    this.check(address);
    this.#add(address, 1);
    try {
      const result = await logIn();
      this.#add(address, -1);
      return result;
    } catch (error) {
      const delayMs = apiErrorOf(error)?.status === 401 ? FAILURE_COUNTS_MS : 0;
      setTimeout(() => this.#add(address, -1), delayMs).unref();
      throw error;
    }
  }

  #add(address: string, change: number): void {
    const count = (this.#attempts.get(address) ?? 0) + change;
    if (count === 0) this.#attempts.delete(address);
    else this.#attempts.set(address, count);
  }
}

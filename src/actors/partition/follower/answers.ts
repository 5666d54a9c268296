// What a follower still owes its replicator: it says how far it has come when everything up to there counts by
// the topic's flush policy. Written under `os` and `auto`, synced under `group` and `each`.

import type { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { ReplyTo } from "../../../runtime/actor.ts";
import type { FollowerReply } from "../messages.ts";

type Owed = {
  readonly end: number;
  readonly errorCode: ErrorCode;
  readonly replyTo: ReplyTo<FollowerReply>;
};

export class FollowerAnswers {
  /** In the order asked. */
  #owed: Owed[] = [];

  add(answer: Owed): void {
    this.#owed.push(answer);
  }

  /** Everything before `end` counts. */
  settle(end: number, answer: (owed: Owed) => void): void {
    for (let owed = this.#owed[0]; owed !== undefined && owed.end <= end; owed = this.#owed[0]) {
      this.#owed.shift();
      answer(owed);
    }
  }

  /** Whoever asked is told something else now. */
  takeAll(): readonly ReplyTo<FollowerReply>[] {
    const owed = this.#owed;
    this.#owed = [];
    return owed.map(({ replyTo }) => replyTo);
  }
}

// A minimal coordinator that keeps a counter per ID. It defines only its record format (the ID, and
// the count in decimal) and one request.

import type { JournalCasts } from "../../../src/actors/coordinator/journal.ts";
import { Journal } from "../../../src/actors/coordinator/journal.ts";
import { PendingChanges } from "../../../src/actors/coordinator/pending-changes.ts";
import type { LoadingCasts } from "../../../src/actors/coordinator/loading.ts";
import { Serving } from "../../../src/actors/coordinator/loading.ts";
import type { PartitionProtocol } from "../../../src/actors/partition/messages.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type {
  ActorKind,
  ActorRef,
  Call,
  Environment,
  Handlers,
  Outbox,
  ReplyTo,
} from "../../../src/runtime/actor.ts";
import { refTo } from "../../../src/runtime/actor.ts";
import { bytes, text } from "../group/stage.ts";

type Counted = { readonly errorCode: ErrorCode; readonly count: number };

export type CountingProtocol = {
  /** Adds to the counter and returns the result. Pass 0 to read it. */
  add: Call<{ readonly id: string; readonly by: number }, Counted>;
};

type Self = CountingProtocol & LoadingCasts & JournalCasts;
type Settings = { readonly partition: ActorRef<PartitionProtocol> };

class CountingCoordinator implements Handlers<Self> {
  readonly #out: Outbox<Self>;
  readonly #serving: Serving;
  readonly #journal: Journal;
  readonly #changes: PendingChanges;
  readonly #counts = new Map<string, number>();

  constructor({ partition }: Settings, out: Outbox<Self>, environment: Environment) {
    this.#out = out;
    this.#serving = new Serving(out, { partition, chunkBytes: 1_000, idOf: text });
    this.#journal = new Journal(out, environment, partition, { topic: "counts" });
    this.#changes = new PendingChanges(this.#journal);
  }

  onLoaded({ outcome }: Self["loaded"]["args"]): void {
    if (!this.#serving.loaded(outcome) || !outcome.ok) return;
    for (const [id, [record]] of outcome.value.byId()) {
      this.#counts.set(id, Number(text(record!.value)));
    }
  }

  onAppended({ outcome }: Self["appended"]["args"]): void {
    this.#journal.appended(outcome);
  }

  onJournalDue(): void {
    this.#journal.due();
  }

  onAdd({ id, by }: Self["add"]["args"], replyTo: ReplyTo<Counted>): void {
    const { refusal } = this.#serving;
    if (refusal !== undefined) {
      return this.#out.reply(replyTo, { errorCode: refusal, count: 0 });
    }
    const before = this.#counts.get(id) ?? 0;
    const count = before + by;
    const answer = (errorCode: ErrorCode): void =>
      this.#out.reply(replyTo, { errorCode, count: errorCode === ErrorCode.NONE ? count : 0 });
    if (by === 0) return this.#changes.whenStored(answer);
    this.#counts.set(id, count);
    const change = {
      toStore: () => [{ key: bytes(id), value: bytes(String(count)) }],
      rollBack: () => void this.#counts.set(id, before),
    };
    this.#changes.store(change, answer);
  }
}

export const countingCoordinatorActor: ActorKind<Self, Settings> = {
  kind: "counting-coordinator",
  create: (settings, out, environment) => new CountingCoordinator(settings, out, environment),
  placeOn: () => 0,
  mailbox: { messagesMax: 100, bytesMax: 100_000 },
};

export const countingCoordinator: ActorRef<CountingProtocol> = refTo(
  countingCoordinatorActor.kind,
  "0",
);

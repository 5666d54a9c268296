// How to declare a controller operation: its message, which nodes may send it, its plan, and its
// error reply. Forwarding, validation and retries are derived from the declaration. The operations
// are in operations/, and operations/index.ts lists them.

import type { BrokerRegistration, MetadataImage } from "../../metadata/image.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ArgsOf, Calls, ReplyOf } from "../../runtime/actor.ts";
import type { RaftNodeProtocol } from "../raft-node/messages.ts";
import type { Plan, PlanContext, Refusal } from "./plan.ts";
import type { Fields, ValueOf } from "./shape.ts";

/**
 * Sent with NOT_CONTROLLER if the request may have succeeded. Nodes match on this exact text, so
 * don't change it.
 */
export const outcomeUnknown =
  "The controller changed before it answered: the request may have been carried out.";

/** The active controller's checks and session bookkeeping for broker registrations. */
export type Registrar = {
  isTaken(image: MetadataImage, broker: BrokerRegistration): boolean;
  isTooOld(image: MetadataImage, broker: BrokerRegistration): boolean;
  startSession(brokerId: number): void;
};

export type Coded = { readonly errorCode: ErrorCode; readonly errorMessage?: string | null };
/** A reply has one error code, or one per result, or one per partition of each result. */
export type OperationReply = Coded | { readonly results: readonly ReplyPart[] };
export type ReplyPart = Coded | { readonly partitions: readonly Coded[] };

/**
 * How to handle a client's request whose controller was lost and may have applied it.
 *
 * - `retry`: the operation is idempotent.
 * - `retryUnlessTopicsChanged`: resend it with the metadata offset of the first attempt. If topics
 *   have changed since, it's rejected, because the first attempt may have caused that change.
 * - `report`: return an error saying that the outcome is unknown.
 */
type IfLost = "retry" | "retryUnlessTopicsChanged" | "report";

/**
 * `anyNode`, or a function that returns the only node id allowed. A node can't act for another
 * node's broker.
 */
type AskedBy<Args> = "anyNode" | ((args: Args) => number);

/** An operation that the controller turns into records and commits. */
export type Planned<Args, Reply> = {
  readonly by: "plan";
  readonly message: Fields;
  readonly askedBy: AskedBy<Args>;
  readonly plan: (context: PlanContext, args: Args, brokers: Registrar) => Plan<Reply>;
  /** Builds the reply for a failed request, with the same error for each of its parts. */
  readonly refuse: (args: Args, why: Refusal) => Reply;
  /** Whether to reply after the commit, or only after every worker has applied it too. */
  readonly answeredWhen: "committed" | "applied";
  readonly ifLost: IfLost;
};

export function planned<const Message extends Fields, Reply extends OperationReply>(
  declaration: Omit<Planned<ValueOf<Message>, Reply>, "by" | "message" | "refuse"> & {
    readonly message: Message;
    readonly refuse: (args: ValueOf<Message>, why: Refusal) => NoInfer<Reply>;
  },
): Planned<ValueOf<Message>, Reply> {
  return { by: "plan", ...declaration };
}

/** An operation that the leader's Raft node carries out. */
export type Relayed<Args, Reply> = {
  readonly by: "raftNode";
  readonly message: Fields;
  readonly askedBy: AskedBy<Args>;
  readonly call: Calls<RaftNodeProtocol>;
  /** Returns a reply if the request can be answered without the leader. */
  readonly answerAtOnce: (args: Args) => Reply | undefined;
  readonly noLeader: Reply;
  /** The reply if the leader was lost or timed out. The request may have succeeded. */
  readonly lost: Reply;
  /** Whether to retry a client's request after this reply. */
  readonly shouldRetry: (reply: Reply) => boolean;
};

export function relayed<
  const Call extends Calls<RaftNodeProtocol>,
  const Message extends Fields,
  const Lost,
>(
  declaration: Omit<
    Relayed<ValueOf<Message>, NoInfer<ReplyOf<RaftNodeProtocol, Call> | Lost>>,
    "by" | "call" | "message" | "lost"
  > & {
    readonly call: Call;
    readonly message: ValueOf<Message> extends ArgsOf<RaftNodeProtocol, Call> ? Message : never;
    readonly lost: Lost;
  },
): Relayed<ValueOf<Message>, ReplyOf<RaftNodeProtocol, Call> | Lost> {
  return { by: "raftNode", ...declaration };
}

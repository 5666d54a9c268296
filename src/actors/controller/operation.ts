// How an operation of the controller is declared: what it is asked by, who may ask, what it comes to, and
// what is told when nothing comes of it. The rest follows from that: the controller's message, its way to
// the controller that leads, the check of what another node sends, and whether a client's request is sent
// again. The operations are in operations/, each in a file of its own; operations/index.ts lists them.

import type { BrokerRegistration, MetadataImage } from "../../metadata/image.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ArgsOf, Calls, ReplyOf } from "../../runtime/actor.ts";
import type { RaftNodeProtocol } from "../raft-node/messages.ts";
import type { Plan, PlanContext, Refusal } from "./plan.ts";
import type { Fields, ValueOf } from "./shape.ts";

/** Beside NOT_CONTROLLER: the request may have been carried out. Nodes know it by these very words. */
export const lostOverRequest =
  "The controller changed before it answered: the request may have been carried out.";

/** Who speaks for a broker that is registered. */
export type Registrar = {
  isTaken(image: MetadataImage, broker: BrokerRegistration): boolean;
  isTooOld(image: MetadataImage, broker: BrokerRegistration): boolean;
  isThere(brokerId: number): void;
};

export type Coded = { readonly errorCode: ErrorCode; readonly errorMessage?: string | null };
/** Parts of an answer may have parts of their own. */
export type Answer = Coded | { readonly results: readonly AnswerPart[] };
export type AnswerPart = Coded | { readonly partitions: readonly Coded[] };

/**
 * What becomes of a client's request whose controller was lost and may have carried it out.
 *
 * askAgain                    Done twice it comes to the same.
 * askAgainUnlessTopicsChanged It is sent again with how far the metadata was at first, and not carried out
 *                             where topics have changed since: that may have been this very request.
 * tell                        The client hears that nobody knows.
 */
type IfLost = "askAgain" | "askAgainUnlessTopicsChanged" | "tell";

/** `anyNode`, or the one node that may ask this: nobody speaks for the broker of another. */
type AskedBy<Args> = "anyNode" | ((args: Args) => number);

/** One that the controller plans: it becomes records, which are committed. */
export type Planned<Args, Reply> = {
  readonly by: "plan";
  readonly message: Fields;
  readonly askedBy: AskedBy<Args>;
  readonly plan: (context: PlanContext, args: Args, brokers: Registrar) => Plan<Reply>;
  /** The answer when nothing is done, or nobody knows: the same for each part of the request. */
  readonly refuse: (args: Args, why: Refusal) => Reply;
  /** When it is answered: once committed, or once every worker has applied it too. */
  readonly answeredWhen: "committed" | "applied";
  readonly ifLost: IfLost;
};

export function planned<const Message extends Fields, Reply extends Answer>(
  declaration: Omit<Planned<ValueOf<Message>, Reply>, "by" | "message" | "refuse"> & {
    readonly message: Message;
    readonly refuse: (args: ValueOf<Message>, why: Refusal) => NoInfer<Reply>;
  },
): Planned<ValueOf<Message>, Reply> {
  return { by: "plan", ...declaration };
}

/** One that the Raft node carries out where this controller leads. */
export type Relayed<Args, Reply> = {
  readonly by: "raftNode";
  readonly message: Fields;
  readonly askedBy: AskedBy<Args>;
  readonly call: Calls<RaftNodeProtocol>;
  /** What nobody need be asked for. */
  readonly answerAtOnce: (args: Args) => Reply | undefined;
  readonly nobodyLeads: Reply;
  /** The leader is gone, or says nothing, and may have done it. */
  readonly lost: Reply;
  /** Whether a client's request is sent again after this answer. */
  readonly isToBeAskedAgain: (reply: Reply) => boolean;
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

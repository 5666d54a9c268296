// Topics that come into being because a client asked for their metadata (`auto.create.topics.enable`,
// AutoTopicCreationManager of Kafka). The client is told at once that the topic is not known, asks
// again as for any topic that is not there yet, and finds it.

import { describeError, ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../runtime/routine.ts";
import type { ReplyOf } from "../../runtime/actor.ts";
import type { ControllerProtocol, Payer } from "../controller/messages.ts";
import type { Asker } from "./ask-controller.ts";
import { askController } from "./ask-controller.ts";
import type { FrontDoorOutbox } from "./front-desk.ts";
import { LogLimiter } from "./log-limiter.ts";

/** Names that are being created; more are left for the client's next attempt. */
const IN_FLIGHT_MAX = 1000;
const CREATION_TIMEOUT_MS = 30_000;

type NewTopicResult = ReplyOf<ControllerProtocol, "createTopics">["results"][number];
type Desk = Asker & { readonly out: FrontDoorOutbox };

export class AutoCreation {
  readonly #desk: Desk;
  readonly #inFlight = new Set<string>();
  readonly #limiter = new LogLimiter();

  constructor(desk: Desk) {
    this.#desk = desk;
  }

  get inFlight(): number {
    return this.#inFlight.size;
  }

  /** Has the topics created with the broker's defaults, unless that is under way. */
  start(names: readonly string[], payer?: Payer): void {
    const fresh: string[] = [];
    for (const name of names) {
      if (this.#inFlight.size >= IN_FLIGHT_MAX) break;
      if (this.#inFlight.has(name)) continue;
      this.#inFlight.add(name);
      fresh.push(name);
    }
    if (fresh.length > 0) this.#desk.out.run(this.#create(fresh, payer));
  }

  *#create(names: readonly string[], payer: Payer | undefined): Routine<void> {
    const topics = names.map((name) => ({
      name,
      partitionCount: -1,
      replicationFactor: -1,
      assignments: [],
      configs: [],
    }));
    const request = { topics, validateOnly: false, ...(payer === undefined ? {} : { payer }) };
    const answer = yield* askController(this.#desk, "createTopics", request, CREATION_TIMEOUT_MS);
    for (const name of names) this.#inFlight.delete(name);
    if (!answer.ok) {
      const { fault, detail } = answer;
      this.#desk.out.log("warn", "cannot auto-create topics", { names, fault, detail });
      return;
    }
    for (const result of answer.value.results) this.#tell(result);
  }

  /** The client only ever hears that the topic is not known. */
  #tell({ name, errorCode, errorMessage }: NewTopicResult): void {
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return;
    const event = "cannot auto-create a topic";
    // It asks again and again.
    const linesSuppressed = this.#limiter.allow(event, this.#desk.environment.monotonicMs());
    if (linesSuppressed === undefined) return;
    const reason = errorMessage ?? describeError(errorCode).name;
    const others = linesSuppressed === 0 ? {} : { linesSuppressed };
    this.#desk.out.log("warn", event, { name, reason, ...others });
  }
}

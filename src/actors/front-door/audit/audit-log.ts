// Who has come in, who was refused, and who has changed what, each with the rule that decided it: a line of JSON each, in
// files that hold nothing else. One user's refusals, failed logins, and what is read are written out a few at a time and
// counted beyond that.

import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Need } from "../../../security/need.ts";
import { rulesFor } from "../../../security/need.ts";
import { textOf } from "../../../security/principal.ts";
import type { FrontDoorOutbox } from "../front-desk.ts";
import type { Handler } from "../handlers/handler.ts";
import type { KafkaChannel } from "../kafka-channel.ts";
import type { RequestContext } from "../request-context.ts";
import type { AuditBounds } from "./audit-file.ts";
import { AuditFile } from "./audit-file.ts";
import { changes } from "./changes.ts";
import type { Fields } from "./counted-lines.ts";
import { CountedLines } from "./counted-lines.ts";

type Clock = { wallMs(): number; monotonicMs(): number };

export const auditBounds: AuditBounds = { fileBytesMax: 64 * 1024 * 1024, filesKept: 10 };
const refusalBounds = { linesMax: 10, withinMs: 10_000 };
const readBounds = { linesMax: 1, withinMs: 600_000 };
const denials: readonly number[] = [
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
];
/** More than there are error codes. */
const CODES = 1024;
/** Of one request, which may name thousands of topics. */
const RULES_MAX = 20;

export class AuditLog {
  readonly #file: AuditFile;
  readonly #clock: Clock;
  readonly #refusals: CountedLines;
  readonly #reads: CountedLines;
  readonly #counts = new Float64Array(CODES);

  /** Each worker has a file of its own. */
  constructor(directory: string, out: FrontDoorOutbox, clock: Clock, bounds = auditBounds) {
    this.#file = new AuditFile(`${directory}/audit-${out.workerIndex}.log`, bounds, out);
    this.#clock = clock;
    const write = (fields: Fields): void => this.#write(fields);
    this.#refusals = new CountedLines(refusalBounds, out, clock, write);
    this.#reads = new CountedLines(readBounds, out, clock, write);
  }

  loggedIn(channel: KafkaChannel): void {
    this.#write({ event: "login", ...whoIs(channel) });
  }

  loginFailed(channel: KafkaChannel, reason: string): void {
    this.#refusals.add({ event: "login refused" }, () => ({ ...whoIs(channel), reason }));
  }

  /** Of something that a request names. */
  decided(context: RequestContext, handler: Handler, need: Need, isAllowed: boolean): void {
    const { connection, config } = context;
    if (!isAllowed) {
      const alike = { event: "denied", user: textOf(connection.principal) };
      return this.#refusals.add(alike, () => ({
        ...whatIs(context, handler),
        need: textOfNeed(need),
        by: rulesOf(context, need),
      }));
    }
    if (changes.has(handler.apiKey)) {
      const rules = (context.allowedBy ??= new Set());
      if (rules.size >= RULES_MAX) return;
      for (const rule of rulesOf(context, need)) rules.add(rule);
    } else if (config.auditReads) {
      const text = textOfNeed(need);
      if (text === "") return;
      const user = textOf(connection.principal);
      const alike = { event: "allowed", user, api: handler.name, need: text };
      this.#reads.add(alike, () => ({
        ...whatIs(context, handler),
        by: rulesOf(context, need),
      }));
    }
  }

  /** Of all requests that are answered it notes those that change something. */
  answered(context: RequestContext, handler: Handler, request: Fields, response: Fields): void {
    const named = changes.get(handler.apiKey);
    if (named === undefined) return;
    this.#counts.fill(0);
    handler.countErrors(response, this.#counts, 1);
    const errors = [...this.#counts.entries()]
      .filter(([at, count]) => at !== 1 && count > 0)
      .map(([at]) => at - 1);
    const what = (): Fields => ({
      ...whatIs(context, handler),
      of: named(request),
      errors,
      by: [...(context.allowedBy ?? ["no authorizer"])],
    });
    const isNothingDone = errors.length > 0 && this.#counts[1] === 0;
    if (!isNothingDone) return this.#write({ event: "change", ...what() });
    // What was denied has a line already.
    if (errors.every((code) => denials.includes(code))) return;
    this.#refusals.add(
      { event: "change refused", user: textOf(context.connection.principal) },
      what,
    );
  }

  /** The node stops: what has been counted is written now. */
  drain(): void {
    for (const counted of [this.#refusals, this.#reads]) counted.tell(Infinity);
  }

  #write(fields: Fields): void {
    const time = new Date(this.#clock.wallMs()).toISOString();
    this.#file.write(JSON.stringify({ time, ...fields }));
  }
}

function whoIs({ facts, principal }: KafkaChannel): Fields {
  const { listener, remote } = facts;
  return { user: textOf(principal), from: bootstrapAddress(remote), listener };
}

function whatIs({ connection, clientId }: RequestContext, { name }: Handler): Fields {
  return { ...whoIs(connection), clientId, api: name };
}

const rulesOf = (context: RequestContext, need: Need): readonly string[] =>
  rulesFor(context.desk.authorizer, context, need);

/** Empty: everybody may. */
function textOfNeed(need: Need): string {
  if ("allOf" in need) return need.allOf.map(textOfNeed).join(" and ");
  if ("anyOf" in need) return need.anyOf.map(textOfNeed).join(" or ");
  if ("anyOfType" in need) return `${need.operation} on any ${need.anyOfType}`;
  return `${need.operation} on ${need.resource.type} ${need.resource.name}`;
}

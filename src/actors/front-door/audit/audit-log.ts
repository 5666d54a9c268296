// The audit log: one JSON line for each login, denial and administrative change, with the ACL that
// decided it. Denials, failed logins and reads are rate-limited: a few lines are written and the
// rest are counted.

import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { sleep } from "../../../runtime/routine.ts";
import type { Need } from "../../../security/authorizer.ts";
import { rulesFor } from "../../../security/authorizer.ts";
import { textOf } from "../../../security/principal.ts";
import type { Fields } from "../access.ts";
import type { KafkaChannel } from "../connection/kafka-channel.ts";
import type { Handler } from "../handlers/handler.ts";
import { LogLimiter } from "../log-limiter.ts";
import type { RequestContext } from "../request-context.ts";
import type { FrontDoorOutbox } from "../services.ts";
import type { AuditBounds } from "./audit-file.ts";
import { AuditFile } from "./audit-file.ts";

type Clock = { wallMs(): number; monotonicMs(): number };

const auditBounds: AuditBounds = { fileBytesMax: 64 * 1024 * 1024, filesKept: 10 };
const refusalBounds = { linesMax: 10, withinMs: 10_000 };
const readBounds = { linesMax: 1, withinMs: 600_000 };
const denials: readonly number[] = [
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
];
/** Upper bound on the number of error codes. */
const CODES = 1024;
/** Limit per request, which can name thousands of topics. */
const RULES_MAX = 20;

export class AuditLog {
  readonly #file: AuditFile;
  readonly #clock: Clock;
  readonly #refusals: CountedLines;
  readonly #reads: CountedLines;
  readonly #counts = new Float64Array(CODES);

  /** Each worker writes its own file. */
  constructor(directory: string, out: FrontDoorOutbox, clock: Clock, bounds = auditBounds) {
    this.#file = new AuditFile(`${directory}/audit-${out.workerIndex}.log`, bounds, out);
    this.#clock = clock;
    const write = (fields: Fields): void => this.#write(fields);
    this.#refusals = new CountedLines(refusalBounds, out, clock, write);
    this.#reads = new CountedLines(readBounds, out, clock, write);
  }

  loggedIn(channel: KafkaChannel): void {
    this.#write({ event: "login", ...connectionFields(channel) });
  }

  loginFailed(channel: KafkaChannel, reason: string): void {
    this.#refusals.add({ event: "login refused" }, () => ({
      ...connectionFields(channel),
      reason,
    }));
  }

  /** Records an authorization decision for a resource that the request names. */
  decided(context: RequestContext, handler: Handler, need: Need, isAllowed: boolean): void {
    const { connection, config } = context;
    if (!isAllowed) {
      const shared = { event: "denied", user: textOf(connection.principal) };
      return this.#refusals.add(shared, () => ({
        ...requestFields(context, handler),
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
      const shared = { event: "allowed", user, api: handler.name, need: text };
      this.#reads.add(shared, () => ({
        ...requestFields(context, handler),
        by: rulesOf(context, need),
      }));
    }
  }

  /** Called for every response. Logs only the APIs in `changes`. */
  answered(context: RequestContext, handler: Handler, request: Fields, response: Fields): void {
    const named = changes.get(handler.apiKey);
    if (named === undefined) return;
    this.#counts.fill(0);
    handler.countErrors(response, this.#counts, 1);
    const errors = [...this.#counts.entries()]
      .filter(([at, count]) => at !== 1 && count > 0)
      .map(([at]) => at - 1);
    const what = (): Fields => ({
      ...requestFields(context, handler),
      of: named(request),
      errors,
      by: [...(context.allowedBy ?? ["no authorizer"])],
    });
    const isNothingDone = errors.length > 0 && this.#counts[1] === 0;
    if (!isNothingDone) return this.#write({ event: "change", ...what() });
    // Denials have already been logged.
    if (errors.every((code) => denials.includes(code))) return;
    this.#refusals.add(
      { event: "change refused", user: textOf(context.connection.principal) },
      what,
    );
  }

  /** Writes the pending counts at shutdown. */
  drain(): void {
    for (const counted of [this.#refusals, this.#reads]) counted.flush(Infinity);
  }

  #write(fields: Fields): void {
    const time = new Date(this.#clock.wallMs()).toISOString();
    this.#file.write(JSON.stringify({ time, ...fields }));
  }
}

function connectionFields({ facts, principal }: KafkaChannel): Fields {
  const { listener, remote } = facts;
  return { user: textOf(principal), from: bootstrapAddress(remote), listener };
}

function requestFields({ connection, clientId }: RequestContext, { name }: Handler): Fields {
  return { ...connectionFields(connection), clientId, api: name };
}

const rulesOf = (context: RequestContext, need: Need): readonly string[] =>
  rulesFor(context.services.authorizer, context, need);

/** Returns an empty string if no permission is needed. */
function textOfNeed(need: Need): string {
  if ("allOf" in need) return need.allOf.map(textOfNeed).join(" and ");
  if ("anyOf" in need) return need.anyOf.map(textOfNeed).join(" or ");
  if ("anyOfType" in need) return `${need.operation} on any ${need.anyOfType}`;
  return `${need.operation} on ${need.resource.type} ${need.resource.name}`;
}

// ------------------------------------------------------------ administrative changes

type ResourceNames = (request: Fields) => readonly unknown[];

const listIn = (fields: Fields, name: string): readonly Fields[] =>
  (fields[name] ?? []) as readonly Fields[];

const each =
  (list: string, field = "name"): ResourceNames =>
  (request) =>
    listIn(request, list).map((one) => one[field]);

const configs: ResourceNames = (request) =>
  listIn(request, "resources").map((resource) => ({
    type: resource["resourceType"],
    name: resource["resourceName"],
    keys: listIn(resource, "configs").map((config) => config["name"]),
  }));

const aclFields = ["principal", "resourceName", "host", "operation", "permissionType"];
const filterFields = ["principalFilter", "resourceNameFilter", "hostFilter", "operation"];

const picked =
  (list: string, fields: readonly string[]): ResourceNames =>
  (request) =>
    listIn(request, list).map((one) =>
      Object.fromEntries(fields.map((field) => [field, one[field]])),
    );

/**
 * Maps the key of each mutating API to a function that lists the resources in a request. Values are
 * omitted because configs and credentials can be secret.
 */
export const changes: ReadonlyMap<number, ResourceNames> = new Map([
  [19, each("topics")],
  [20, (request) => [...listIn(request, "topicNames"), ...each("topics")(request)]],
  [21, each("topics")],
  [30, picked("creations", aclFields)],
  [31, picked("filters", filterFields)],
  [33, configs],
  [37, each("topics")],
  [38, (request) => [request["ownerPrincipalName"] ?? ""]],
  [39, () => []],
  [40, () => []],
  [42, (request) => listIn(request, "groupsNames")],
  [43, each("topicPartitions", "topic")],
  [44, configs],
  [45, each("topics")],
  [47, (request) => [request["groupId"]]],
  [49, (request) => listIn(request, "entries").map(({ entity }) => entity)],
  [51, (request) => [...each("deletions")(request), ...each("upsertions")(request)]],
  [57, each("featureUpdates", "feature")],
  [64, (request) => [request["brokerId"]]],
  [80, (request) => [request["voterId"]]],
  [81, (request) => [request["voterId"]]],
]);

// ------------------------------------------------------------ rate limiting

type LineBounds = { readonly linesMax: number; readonly withinMs: number };

/** Writes the first few similar lines of each window, then one line with the count of the rest. */
class CountedLines {
  readonly #limiter: LogLimiter;
  readonly #withinMs: number;
  readonly #out: Pick<FrontDoorOutbox, "run">;
  readonly #clock: { monotonicMs(): number };
  readonly #write: (fields: Fields) => void;
  #isCounting = false;

  constructor(
    { linesMax, withinMs }: LineBounds,
    out: Pick<FrontDoorOutbox, "run">,
    clock: { monotonicMs(): number },
    write: (fields: Fields) => void,
  ) {
    this.#limiter = new LogLimiter(linesMax, withinMs);
    this.#withinMs = withinMs;
    this.#out = out;
    this.#clock = clock;
    this.#write = write;
  }

  /**
   * Lines with equal `shared` fields count toward the same limit. `rest` is only called if the line
   * is written.
   */
  add(shared: Fields, rest: () => Fields): void {
    const notWritten = this.#limiter.allow(JSON.stringify(shared), this.#clock.monotonicMs());
    if (!this.#isCounting) {
      this.#isCounting = true;
      this.#out.run(this.#count());
    }
    if (notWritten === undefined) return;
    this.#write({ ...shared, ...rest(), ...(notWritten > 0 && { notWritten }) });
  }

  *#count(): Routine<void> {
    while (!this.#limiter.isAtRest) {
      yield* sleep(this.#withinMs);
      this.flush(this.#clock.monotonicMs());
    }
    this.#isCounting = false;
  }

  /** Writes the counts of all windows that end by `untilMs`. */
  flush(untilMs: number): void {
    for (const [shared, notWritten] of this.#limiter.takeEnded(untilMs)) {
      this.#write({ ...(JSON.parse(shared) as Fields), notWritten });
    }
  }
}

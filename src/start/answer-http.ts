// Starts the HTTP thread and answers its queries. Loaded only if `gofka.http.port` is set.
//
// Runs on: main thread.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { success } from "../../protocol/src/base/outcome.ts";
import type { Operation, OperationResult } from "../actors/internal-link/messages.ts";
import type { Steps } from "../base/steps.ts";
import { runSteps } from "../base/steps.ts";
import type { BrokerSettings } from "../config/broker-config.ts";
import type { HttpSettings } from "../config/http-config.ts";
import type { NodeAnswers } from "../http/node-link.ts";
import type { HttpThread } from "../http/thread.ts";
import { startHttp } from "../http/thread.ts";
import type { Node } from "../node/node.ts";
import { checkLiveness, checkReadiness } from "../node/health.ts";
import { buffersOf, readNode } from "../node/node-report.ts";
import type { HistoryEvent } from "../../protocol/src/kafka/history-event.ts";
import type { HistoryFound } from "../../protocol/src/kafka/history-query.ts";
import type { Logger } from "../runtime/ports.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { siblingUrl } from "../../protocol/src/adapters/sibling-url.ts";

export async function answerHttp(
  config: BrokerSettings,
  settings: HttpSettings,
  node: Node,
  log: Logger,
  isBackground: boolean,
): Promise<HttpThread> {
  const module = siblingUrl(import.meta.url, "http-main");
  const certificates = await shownCertificates(config);
  const connections = new ApiConnections(node);
  const answers: NodeAnswers = {
    alive: () => runToPromise(checkLiveness(node.asking)),
    readiness: () => runToPromise(checkReadiness(node.asking)),
    report: async () => {
      const report = await runToPromise(readNode(node.asking));
      return report.ok ? { ...report, moves: buffersOf(report.value) } : report;
    },
    certificates: async () => success(certificates?.ends(realClock.wallMs()) ?? []),
    history: async (query) => {
      const found = await new Promise<Outcome<HistoryFound>>((resolve) =>
        node.query("history", query, resolve),
      );
      // This route has no login, so leave out the data that requires ACLs over Kafka's protocol.
      if (!found.ok || config.authorizer === null) return found;
      return success({ ...found.value, events: found.value.events.flatMap(withoutRestrictedData) });
    },
    passwordLogins: (wanted) =>
      new Promise((resolve) => node.query("passwordLogins", wanted, resolve)),
    connect: (wanted) => connections.open(wanted),
    operate: ({ id, operation }) => connections.operate(id, operation),
  };
  const apiEnded = (): void => connections.closeAll();
  return await startHttp({ module, settings, answers, apiEnded, log, isBackground });
}

/** The API thread's internal connections. This thread numbers them, because it never restarts. */
class ApiConnections {
  readonly #node: Node;
  readonly #open = new Set<number>();
  #lastId = 0;

  constructor(node: Node) {
    this.#node = node;
  }

  async open(wanted: Parameters<NodeAnswers["connect"]>[0]): Promise<Outcome<number>> {
    const id = ++this.#lastId;
    this.#open.add(id);
    const opened = await this.operate(id, { do: "open", ...wanted });
    if (!opened.ok) this.#open.delete(id);
    return opened.ok ? success(id) : opened;
  }

  operate(id: number, operation: Operation): Promise<OperationResult> {
    if (operation.do === "close") this.#open.delete(id);
    return new Promise((resolve) => this.#node.operate(id, operation, resolve));
  }

  closeAll(): void {
    for (const id of this.#open) void this.operate(id, { do: "close" });
  }
}

function runToPromise<T>(steps: Steps<T>): Promise<Outcome<T>> {
  return new Promise((resolve) => runSteps(steps, (value) => resolve(success(value))));
}

function withoutRestrictedData(event: HistoryEvent): readonly HistoryEvent[] {
  if (event.what === "setting") return [];
  const { by: _, ...rest } = event;
  return [rest as HistoryEvent];
}

/** Includes the certificate between nodes: once it expires, the nodes can't reach each other. */
async function shownCertificates({ listeners, quorum }: BrokerSettings) {
  const all = listeners.flatMap(({ name: listener, security }) =>
    security?.tls ? [{ listener, tls: security.tls }] : [],
  );
  if (quorum.tls !== null && quorum.listen !== null) {
    all.push({ listener: quorum.tls.listener, tls: quorum.tls });
  }
  if (all.length === 0) return undefined;
  const { ListenerCertificates } = await import("../net/tls-material.ts");
  return new ListenerCertificates(all, realClock.wallMs());
}

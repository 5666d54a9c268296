// Starts the HTTP thread and answers its queries. Loaded only if `gofka.http.port` is set.
//
// Runs on: main thread.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { success } from "../../protocol/src/base/outcome.ts";
import type { Steps } from "../base/steps.ts";
import { runSteps } from "../base/steps.ts";
import type { BrokerSettings } from "../config/broker-config.ts";
import type { HttpSettings } from "../config/monitoring-config.ts";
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
      // HTTP has no authentication, so leave out the data that requires ACLs over Kafka's protocol.
      if (!found.ok || config.authorizer === null) return found;
      return success({ ...found.value, events: found.value.events.flatMap(withoutRestrictedData) });
    },
  };
  return await startHttp({ module, settings, answers, log, isBackground });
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

// Runs `gofka console`: starts the server, prints how to reach it, and stops on a signal.
// The package has this module in a script of its own, so it shares no classes with its caller.

import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { bootstrapAddress } from "../../../protocol/src/base/bootstrap-address.ts";
import { errorText } from "../../../protocol/src/base/error-text.ts";
import { setTimeout } from "../../../protocol/src/base/timers.ts";
import { isLoopback } from "../../base/loopback.ts";
import { createApi } from "../../rest/app.ts";
import { randomToken } from "../../rest/login/credentials.ts";
import { readConsoleFiles } from "../../start/console-files.ts";
import type { Call } from "../frame/call.ts";
import { Interruption } from "../signals.ts";
import { OpenIdClient } from "./open-id.ts";
import type { ClusterPlan, ConsolePlan } from "./plan.ts";
import { RemoteCluster } from "./remote-cluster.ts";
import { listen } from "./server.ts";

/** Time after a signal at which attempts to reach a cluster that hangs are abandoned. */
const EXIT_WITHIN_MS = 1_000;

type Say = Call["say"];

export async function serveConsole(
  plan: ConsolePlan,
  call: Pick<Call, "terminal" | "say">,
): Promise<void> {
  const running = await startConsole(plan, call.say);
  const interruption = new Interruption();
  call.terminal.write(running.greeting);
  await once(interruption.signal, "abort");
  setTimeout(() => process.exit(), EXIT_WITHIN_MS).unref();
  await running.stop();
}

export async function startConsole(plan: ConsolePlan, say: Say) {
  const warn: Say = (text) => say(`gofka: ${text}`);
  const startToken = randomToken();
  const openId = plan.openId && new OpenIdClient({ ...plan.openId, warn });
  const clusters = plan.clusters.map((cluster) => {
    const onOpen = (): void => warnOfOpenCluster(plan, cluster, warn);
    return new RemoteCluster({ ...cluster, startToken, openId, onOpen });
  });
  const api = await createApi({
    clusters,
    basePath: plan.basePath,
    consoleFiles: readConsoleFiles,
    onFailure: (error) => warn(`internal error: ${(error as Error).stack ?? errorText(error)}`),
  });
  const server = await listen(plan, api.handle);
  server.on("error", (error) => warn(errorText(error)));
  const url = urlOf(plan, (server.address() as AddressInfo).port);
  for (const cluster of clusters) void checkCluster(plan, cluster, warn);
  return {
    url,
    greeting: greetingOf(url, clusters),
    async stop(): Promise<void> {
      server.close().closeAllConnections();
      await api.close();
    },
  };
}

function urlOf({ tls, host, basePath }: ConsolePlan, port: number): string {
  const isEveryAddress = host === "::" || host === "0.0.0.0";
  const address = bootstrapAddress({ host: isEveryAddress ? "localhost" : host, port });
  return `${tls ? "https" : "http"}://${address}${basePath}`;
}

function greetingOf(url: string, clusters: readonly RemoteCluster[]): string {
  const names = clusters.map(({ name, isReadOnly }) => (isReadOnly ? `${name} (read-only)` : name));
  const own = clusters.filter(({ ownLogin }) => ownLogin !== undefined);
  const logins = own.map(({ name, ownLogin }) => `the ${ownLogin} for ${name}`);
  const secretPart = `
This address signs you in with ${logins.join(" and ")}. Keep it to yourself:

  ${url}/login?token=${own[0]?.startToken}

The console uses those credentials for no one else. Other people need their own login.
`;
  return `Console for ${names.join(", ")} ready at ${url}/console/
${own.length > 0 ? secretPart : ""}
Press Ctrl-C to stop.
`;
}

function warnOfOpenCluster(plan: ConsolePlan, cluster: ClusterPlan, warn: Say): void {
  // Host names and OpenID Connect suggest that a proxy passes on other people's requests.
  if (isLoopback(plan.host) && plan.names.length === 0 && plan.openId === undefined) return;
  const access = cluster.isReadOnly ? "read all of its data" : "read, change and delete its data";
  const may = plan.openId === undefined ? "can reach this port" : "can sign in at the provider";
  warn(`warning: ${cluster.name} has no logins, so anyone who ${may} can ${access}`);
}

async function checkCluster(plan: ConsolePlan, cluster: RemoteCluster, warn: Say): Promise<void> {
  const { name } = cluster;
  try {
    await cluster.probe();
  } catch (error) {
    return warn(`cannot reach ${name} yet: ${errorText(error)}`);
  }
  if (plan.openId !== undefined && cluster.openId === undefined) {
    warn(`warning: ${name} doesn't offer OAUTHBEARER, so OpenID Connect is off for it`);
  }
  if (!isLoopback(plan.host) && plan.tls === undefined && !cluster.logins.includes("none")) {
    warn(`warning: logins for ${name} travel unencrypted; use --tls-cert or a proxy with HTTPS`);
  }
}

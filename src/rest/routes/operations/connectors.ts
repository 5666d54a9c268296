// Kafka Connect's connectors. Connect doesn't know the caller, so these routes require the caller to
// have a matching permission on the Kafka cluster. Connector settings are never returned.

import Type from "typebox";
import type { Static } from "typebox";
import { AclOperationTypes } from "../../../../clients/node/src/index.ts";
import type { Caller } from "../../caller.ts";
import { ApiError } from "../../errors.ts";
import type { ListOptions } from "../../lists.ts";
import { listFields, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { nullable, strict } from "../../schemas.ts";
import type { ReportedConnector } from "./connect-client.ts";
import { ConnectClient } from "./connect-client.ts";

const tag = "Kafka Connect";
const TRACE_LENGTH_MAX = 20_000;
const REDACTED = "[hidden]";
const secretSetting =
  /passw|passphrase|pwd|secret|token|credential|jaas|user\.info|headers|authoriz|key$|keyfile/i;
const loginInUrl = /(?<=:\/\/)[^\s/]{1,1000}(?=@)/g;
const secretInText =
  /((?:password|pwd|secret|token|api.?key)["']?(?:=|": ?))(?:"[^"]{0,1000}"|'[^']{0,1000}'|[^\s&;]+)/gi;

const stateFields = {
  state: Type.String({ description: "For example RUNNING, PAUSED or FAILED." }),
  worker_id: nullable(Type.String()),
  trace: nullable(Type.String({ description: "Stack trace of the failure, without secrets." })),
};
const Connector = Type.Object(
  {
    kind: Type.Literal("KafkaConnector"),
    connector_name: Type.String(),
    type: nullable(Type.String({ description: "`source` or `sink`." })),
    class_name: nullable(Type.String()),
    ...stateFields,
    has_failed: Type.Boolean({ description: "True if the connector or a task has failed." }),
    tasks: Type.Array(
      Type.Object({ task_id: Type.Integer(), ...stateFields }, { title: "KafkaConnectorTask" }),
    ),
  },
  { title: "KafkaConnector" },
);
type Connector = Static<typeof Connector>;

const listing: ListOptions<Connector> = {
  text: (row) => `${row.connector_name} ${row.class_name ?? ""}`,
  sorts: {
    connector_name: (row) => row.connector_name,
    state: (row) => (row.has_failed ? "FAILED" : row.state),
    type: (row) => row.type,
  },
};

async function connectFor(caller: Caller, operation: "DESCRIBE" | "ALTER"): Promise<ConnectClient> {
  const { connectUrl } = caller.cluster;
  if (connectUrl === null) throw new ApiError(404, "no Kafka Connect URL is set for this cluster");
  const allowed = await caller.admin.describeClusterOperations();
  if (!allowed.includes(AclOperationTypes[operation])) {
    throw new ApiError(403, `this requires the ${operation} permission on the cluster`, 40301);
  }
  return new ConnectClient(connectUrl);
}

/** Exceptions often quote a connector's settings, such as a database URL with its password. */
function withoutSecrets(trace: string, config: Readonly<Record<string, string | null>>): string {
  const secrets = Object.entries(config)
    .flatMap(([name, value]) => (secretSetting.test(name) && value ? value : []))
    .sort((a, b) => b.length - a.length);
  // Splitting keeps one secret from being looked for in the replacement of another.
  const parts = secrets.reduce((all, secret) => all.flatMap((part) => part.split(secret)), [trace]);
  return parts
    .join(REDACTED)
    .replaceAll(loginInUrl, REDACTED)
    .replaceAll(secretInText, `$1${REDACTED}`)
    .slice(0, TRACE_LENGTH_MAX);
}

function connectorOf(name: string, { status, info }: ReportedConnector): Connector {
  const config = info?.config ?? {};
  const stateOf = (reported: Partial<NonNullable<typeof status>["connector"]> = {}) => ({
    state: reported.state ?? "UNASSIGNED",
    worker_id: reported.worker_id ?? null,
    trace: reported.trace ? withoutSecrets(reported.trace, config) : null,
  });
  const own = stateOf(status?.connector);
  const tasks = (status?.tasks ?? []).map((task) => ({ task_id: task.id, ...stateOf(task) }));
  return {
    kind: "KafkaConnector",
    connector_name: name,
    type: status?.type ?? null,
    class_name: config["connector.class"] ?? null,
    ...own,
    has_failed: [own, ...tasks].some(({ state }) => state === "FAILED"),
    tasks,
  };
}

export const connectorRoutes = [
  clusterRoute(
    {
      id: "listConnectors",
      method: "GET",
      path: "/connectors",
      tag,
      summary: "List connectors with their tasks; requires DESCRIBE on the cluster",
      query: listQuery(listing),
      response: Type.Object(
        {
          ...listFields("KafkaConnectorList", Connector),
          connectors_count: Type.Integer({
            description: "Ignores `search`, like the other counts.",
          }),
          running_count: Type.Integer(),
          failed_count: Type.Integer(),
        },
        { title: "KafkaConnectorList" },
      ),
    },
    async (request) => {
      const connect = await connectFor(request.caller, "DESCRIBE");
      const rows = Object.entries(await connect.connectors()).map((each) => connectorOf(...each));
      return {
        kind: "KafkaConnectorList",
        ...pageOf(request, rows, listing),
        connectors_count: rows.length,
        running_count: rows.filter((row) => row.state === "RUNNING" && !row.has_failed).length,
        failed_count: rows.filter((row) => row.has_failed).length,
      } as const;
    },
  ),

  clusterRoute(
    {
      id: "restartConnector",
      method: "POST",
      path: "/connectors:restart",
      tag,
      summary: "Restart a connector and its tasks; requires ALTER on the cluster",
      body: strict(
        {
          connector_name: Type.String({ minLength: 1, maxLength: 1_000 }),
          only_failed: Type.Optional(
            Type.Boolean({ description: "Restart only what has failed." }),
          ),
        },
        "RestartConnectorRequest",
      ),
    },
    async ({ caller, body }) => {
      const connect = await connectFor(caller, "ALTER");
      await connect.restart(body.connector_name, body.only_failed ?? false);
    },
  ),
];

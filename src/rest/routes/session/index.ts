// The clusters that this server offers, and signing in to and out of each.

import type { IncomingMessage } from "node:http";
import Type from "typebox";
import type { Static } from "typebox";
import type { Cluster, Credentials } from "../../cluster.ts";
import { ApiError, apiErrorOf } from "../../errors.ts";
import type { Callers } from "../../login/callers.ts";
import { noSuchCluster } from "../../login/callers.ts";
import type { Route } from "../../route.ts";
import { route } from "../../route.ts";
import { Name, nullable, strict } from "../../schemas.ts";

const SessionCluster = Type.Object(
  {
    name: Type.String(),
    cluster_id: nullable(Type.String({ description: "Null until the caller is signed in." })),
    logins: Type.Array(Type.Enum(["none", "password", "token", "certificate", "openid"])),
    is_signed_in: Type.Boolean({ description: "Also true if the cluster needs no login." }),
    can_sign_out: Type.Boolean({ description: "The login is stored in the session cookie." }),
    principal: nullable(Type.String()),
    is_read_only: Type.Boolean(),
    has_schema_registry: Type.Boolean(),
    has_connect: Type.Boolean(),
    is_reachable: Type.Boolean(),
    problem: nullable(Type.String({ description: "Why the cluster isn't reachable." })),
    is_gofka: Type.Boolean({ description: "False until the caller is signed in." }),
    notice: nullable(Type.String()),
  },
  { title: "SessionCluster" },
);

const Session = Type.Object({ clusters: Type.Array(SessionCluster) }, { title: "Session" });

const Secret = Type.String({ minLength: 1, maxLength: 16_384 });
const SignInRequest = strict(
  {
    cluster: Name,
    username: Type.Optional(Name),
    password: Type.Optional(Secret),
    token: Type.Optional(Secret),
  },
  "SignInRequest",
);

const path = "/v3/session";
const tag = "Session";

export const sessionRoutes: readonly Route[] = [
  route(
    {
      ...{ id: "getSession", method: "GET", path, tag },
      summary: "List the clusters and the caller's login on each. Needs no login",
      response: Session,
    },
    ({ raw, callers }) => sessionOf(raw, callers),
  ),
  route(
    {
      ...{ id: "signIn", method: "POST", path, tag },
      summary: "Sign in to a cluster with a password or a token, and get a session cookie",
      body: SignInRequest,
      response: Session,
    },
    async ({ body, raw, reply, callers }) => {
      const cluster = clusterOf(callers, body.cluster);
      const credentials = credentialsIn(body);
      if (!cluster.logins.includes(credentials.kind)) {
        throw new ApiError(400, `cluster "${cluster.name}" doesn't accept a ${credentials.kind}`);
      }
      await callers.signIn(reply, cluster, credentials);
      return await sessionOf(raw, callers);
    },
  ),
  route(
    {
      ...{ id: "signOut", method: "DELETE", path, tag },
      summary: "Sign out of one cluster, or of all",
      query: { cluster: Type.Optional(Name) },
      response: Session,
    },
    ({ query: { cluster: name }, raw, callers }) => {
      const clusters = name === undefined ? callers.clusters : [clusterOf(callers, name)];
      for (const cluster of clusters) callers.sessions.signOut(raw, cluster);
      return sessionOf(raw, callers);
    },
  ),
];

function clusterOf(callers: Callers, name: string): Cluster {
  const cluster = callers.find(name);
  if (cluster === undefined) throw noSuchCluster(name);
  return cluster;
}

function credentialsIn({ username, password, token }: Static<typeof SignInRequest>): Credentials {
  if (token === undefined && username !== undefined && password !== undefined) {
    return { kind: "password", username, password };
  }
  if (token !== undefined && (username ?? password) === undefined) return { kind: "token", token };
  throw new ApiError(400, "body must have either a username and a password, or a token");
}

async function sessionOf(request: IncomingMessage, callers: Callers) {
  const results = await callers.poll.ask((cluster) => accessTo(cluster, request, callers));
  const clusters = callers.clusters.map((cluster, index) => ({
    ...settingsOf(cluster),
    ...stateOf(results[index]!),
    can_sign_out: callers.sessions.find(request, cluster) !== undefined,
  }));
  return { clusters };
}

function settingsOf(cluster: Cluster) {
  const { name, logins, openId, notice } = cluster;
  return {
    name,
    logins: openId === undefined ? logins : [...logins, "openid" as const],
    is_read_only: cluster.isReadOnly,
    has_schema_registry: cluster.schemaRegistryUrl !== null,
    has_connect: cluster.connectUrl !== null,
    notice: notice ?? null,
  };
}

const signedOut = { cluster_id: null, principal: null, is_signed_in: false, is_gofka: false };

async function accessTo(cluster: Cluster, request: IncomingMessage, callers: Callers) {
  await cluster.probe?.();
  try {
    const { clusterId, principal, admin } = await callers.peek(request, cluster);
    const features = await admin.describeFeatures();
    const is_gofka = features.some(({ feature }) => feature === "gofka.version");
    return { cluster_id: clusterId, principal, is_signed_in: true, is_gofka };
  } catch (error) {
    if (apiErrorOf(error)?.status === 401) return signedOut;
    throw error;
  }
}

function stateOf(result: PromiseSettledResult<Awaited<ReturnType<typeof accessTo>>>) {
  if (result.status === "fulfilled") return { ...result.value, is_reachable: true, problem: null };
  const problem = apiErrorOf(result.reason)?.message;
  if (problem === undefined) throw result.reason;
  return { ...signedOut, is_reachable: false, problem };
}

// SCRAM users. A password appears only in request bodies, and the cluster receives a salted hash.

import Type from "typebox";
import type { KafkaAdmin, ScramUser } from "../../../../clients/node/src/index.ts";
import { ApiError } from "../../errors.ts";
import type { ListOptions } from "../../lists.ts";
import { listOf, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { Name, oneOf, strict } from "../../schemas.ts";

const tag = "Users";
const Mechanism = oneOf(["SCRAM-SHA-256", "SCRAM-SHA-512"], { title: "ScramMechanism" });
const Password = Type.String({ minLength: 1, maxLength: 1_024, writeOnly: true });
const Iterations = Type.Integer({ minimum: 4_096, maximum: 16_384, description: "Default: 4096." });

const User = Type.Object(
  {
    kind: Type.Literal("KafkaUser"),
    user_name: Type.String(),
    credentials: Type.Array(Type.Object({ mechanism: Mechanism, iterations: Type.Integer() })),
  },
  { title: "KafkaUser" },
);

function userOf({ user, credentials }: Omit<ScramUser, "error">) {
  return { kind: "KafkaUser", user_name: user, credentials } as const;
}

const listing: ListOptions<ReturnType<typeof userOf>> = {
  text: (row) => row.user_name,
  sorts: { user_name: (row) => row.user_name },
};

/** Returns an empty list if the user doesn't exist. */
async function credentialsOf(admin: KafkaAdmin, user: string): Promise<ScramUser["credentials"]> {
  const [found] = await admin.describeScramUsers([user]);
  if (found?.error && found.error.code !== "RESOURCE_NOT_FOUND") throw found.error;
  return found?.credentials ?? [];
}

/** Changes one credential per request, because a request can't name a user twice. */
async function changeEachCredential(
  admin: KafkaAdmin,
  user: string,
  change: (
    credential: ScramUser["credentials"][number],
  ) => Parameters<KafkaAdmin["alterScramUsers"]>[0],
): Promise<void> {
  const credentials = await credentialsOf(admin, user);
  if (credentials.length === 0) throw new ApiError(404, `user "${user}" doesn't exist`);
  for (const credential of credentials) await admin.alterScramUsers(change(credential));
}

export const userRoutes = [
  clusterRoute(
    {
      id: "listUsers",
      method: "GET",
      path: "/users",
      tag,
      summary: "List SCRAM users",
      query: listQuery(listing),
      response: listOf("KafkaUserList", User),
    },
    async (request) => {
      const users = await request.caller.admin.describeScramUsers();
      return { kind: "KafkaUserList", ...pageOf(request, users.map(userOf), listing) } as const;
    },
  ),

  clusterRoute(
    {
      id: "createUser",
      method: "POST",
      path: "/users",
      tag,
      summary: "Create a SCRAM user, with SCRAM-SHA-512 by default",
      body: strict(
        {
          user_name: Name,
          password: Password,
          mechanism: Type.Optional(Mechanism),
          iterations: Type.Optional(Iterations),
        },
        "CreateUserRequest",
      ),
      response: User,
      status: 201,
    },
    async ({ caller: { admin }, body }) => {
      const { user_name: user, password, mechanism = "SCRAM-SHA-512", iterations = 4_096 } = body;
      if ((await credentialsOf(admin, user)).length > 0) {
        throw new ApiError(409, `user "${user}" already exists; change its password instead`);
      }
      await admin.alterScramUsers({ upsertions: [{ user, password, mechanism, iterations }] });
      return userOf({ user, credentials: [{ mechanism, iterations }] });
    },
  ),

  clusterRoute(
    {
      id: "changeUserPassword",
      method: "PUT",
      path: "/users/{user_name}/password",
      tag,
      summary: "Change a user's password for all of its mechanisms",
      params: { user_name: Name },
      body: strict({ password: Password }, "ChangePasswordRequest"),
    },
    ({ caller, params: { user_name: user }, body: { password } }) =>
      changeEachCredential(caller.admin, user, (credential) => ({
        upsertions: [{ user, password, ...credential }],
      })),
  ),

  clusterRoute(
    {
      id: "deleteUser",
      method: "DELETE",
      path: "/users/{user_name}",
      tag,
      summary: "Delete a user's credentials, but not its ACLs and quotas",
      params: { user_name: Name },
    },
    ({ caller, params: { user_name: user } }) =>
      changeEachCredential(caller.admin, user, ({ mechanism }) => ({
        deletions: [{ user, mechanism }],
      })),
  ),
];

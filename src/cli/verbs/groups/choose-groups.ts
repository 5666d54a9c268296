// Resolves group names and patterns.

import { listGroups } from "../../../../clients/node/src/admin/groups.ts";
import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import { CommandError, explainError } from "../../frame/errors.ts";
import { chooseNames } from "../choose.ts";

/**
 * Each broker lists only its own groups, so an unknown name may belong to a broker that didn't
 * respond.
 */
export async function chooseGroups(
  requests: AdminRequests,
  words: readonly string[],
): Promise<readonly string[]> {
  const { groups, errors } = await listGroups(requests);
  const existing = groups.map(({ groupId }) => groupId);
  const [error] = errors.values();
  const known = new Set(existing);
  const unknown = words.find((word) => !known.has(word));
  if (error === undefined || unknown === undefined) return chooseNames("group", words, existing);
  const { message, exitCode } = explainError(error);
  throw new CommandError(`cannot list all groups, so "${unknown}" may exist: ${message}`, exitCode);
}

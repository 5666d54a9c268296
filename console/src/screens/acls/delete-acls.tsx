// Deletes ACLs, after showing what each principal loses or gains.

import {
  cluster,
  clusterName,
  call,
  ConfirmDialog,
  formatCount,
  refreshQueries,
  toast,
} from "../../kit/index.ts";
import type { Acl } from "./rules.ts";
import { aclKey, effectOn, plainAcl } from "./rules.ts";
import { GroupSentence, groupsOf, LockOutWarning, titleOf } from "./wording.tsx";

const GROUPS_SHOWN = 20;

type Props = {
  readonly chosen: readonly Acl[];
  readonly existing: readonly Acl[];
  readonly onDone: () => void;
  readonly onClose: () => void;
};

function consequenceOf({ lost, gained, isLast }: ReturnType<typeof effectOn>): string {
  const sentences = [
    lost.length > 0 && `Loses ${lost.map(titleOf).join(", ")}.`,
    gained.length > 0 && `Gains ${gained.map(titleOf).join(", ")}.`,
    isLast &&
      "No ACL is left here, which opens the resource to everyone if allow.everyone.if.no.acl.found is set.",
  ];
  return sentences.filter(Boolean).join(" ") || "The other ACLs already give the same result here.";
}

/** The ACLs that let the user delete ACLs go last, or the remaining requests would be denied. */
function rankOf({ resource_type, operation, principal }: Acl): number {
  if (resource_type !== "CLUSTER" || (operation !== "ALTER" && operation !== "ALL")) return 0;
  return principal === cluster.value?.principal || principal === "User:*" ? 2 : 1;
}

export function DeleteAcls({ chosen, existing, onDone, onClose }: Props) {
  const keys = new Set(chosen.map(aclKey));
  const after = existing.filter((acl) => !keys.has(aclKey(acl)));
  const groups = groupsOf(chosen);
  const [principal, other] = new Set(chosen.map((acl) => acl.principal));
  const count = formatCount(chosen.length, "ACL");
  const remove = async (closed: AbortSignal): Promise<void> => {
    try {
      for (const [done, acl] of chosen.toSorted((a, b) => rankOf(a) - rankOf(b)).entries()) {
        if (closed.aborted) throw new Error(`stopped after deleting ${done} of ${count}`);
        await call("deleteKafkaAcls", plainAcl(acl));
      }
    } finally {
      refreshQueries();
    }
    toast(`Deleted ${count}.`);
    onDone();
  };
  return (
    <ConfirmDialog
      title={`Delete ${count}`}
      action="Delete ACLs"
      name={other === undefined ? principal! : clusterName.value}
      onSubmit={remove}
      onClose={onClose}
    >
      <p>The change applies at once, also to clients that are connected.</p>
      <ul class="acl-changes" aria-label="ACLs to delete">
        {groups.slice(0, GROUPS_SHOWN).map((group) => (
          <li key={aclKey(group[0])}>
            <GroupSentence group={group} />
            <div class="dim small">{consequenceOf(effectOn(group[0], existing, after))}</div>
          </li>
        ))}
        {groups.length > GROUPS_SHOWN && (
          <li>and {formatCount(groups.slice(GROUPS_SHOWN).flat().length, "more ACL")}</li>
        )}
      </ul>
      <LockOutWarning before={existing} after={after} />
    </ConfirmDialog>
  );
}

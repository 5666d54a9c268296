// `gofka streams reset`.

import {
  deleteGroupOffsets,
  setGroupOffsets,
} from "../../../../clients/node/src/admin/group-offsets.ts";
import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import { deleteTopics } from "../../../../clients/node/src/admin/topics.ts";
import type { ClientError } from "../../../../clients/node/src/client-error.ts";
import {
  isStateDirectory,
  openStateDirectory,
} from "../../../../clients/streams/src/state/disk/state-directory.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { counted } from "../../../reports/text.ts";
import { chooseNames } from "../choose.ts";
import type { PlannedOffset } from "../groups/reset-plan.ts";
import { planReset, resetTargetOf, resetOptions } from "../groups/reset-plan.ts";
import type { StreamsApplication } from "./applications.ts";
import { findApplications, kindOf } from "./applications.ts";

const { "--from-file": _, "--to-current": __, ...targets } = resetOptions;

type Step = {
  readonly does: string;
  readonly name: string;
  readonly partition: number | null;
  readonly before: number | null;
  readonly offset: number | null;
};

export const command = verb({
  description:
    "reset a streams application: delete its internal topics and state, and reread its input",
  takes: "APPLICATION",
  names: "groups",
  options: {
    ...targets,
    "--state-dir": {
      description: "also delete the local state in this directory; repeat on each machine",
      value: "DIRECTORY",
      names: "files",
    },
    "--dry-run": { description: "show the plan without making changes" },
  },
  gives: {
    does: "read (reset an input offset), delete (an internal topic) or forget (a task's state)",
    name: "topic or task name",
    partition: "partition number, for input topics",
    before: "previous offset; null if none",
    offset: "new offset",
    ...errorField,
  },
  changes: true,
  confirms: true,
  details: `Stop all instances of the application first. By default, input topics are reset to the earliest
offset.`,
  examples: [
    "streams reset orders-per-shop --dry-run",
    "streams reset orders-per-shop --to-datetime 2026-01-31T08:00:00Z --state-dir /var/lib/orders",
  ],
  async run(call) {
    const { args, say, confirm } = call;
    const [word = "", ...others] = args.words;
    if (others.length > 0)
      throw usageError("streams reset only works with one application at a time");
    const requests = await call.requests();
    const applications = await findApplications(requests);
    const names = applications.map(({ groupId }) => groupId);
    const [chosen] = chooseNames("application", [word], names);
    const application = applications.find(({ groupId }) => groupId === chosen)!;
    const hasTarget = (Object.keys(targets) as (keyof typeof targets)[]).some((name) =>
      args.has(name),
    );
    const target = hasTarget ? resetTargetOf(args) : { at: "earliest" as const };
    if ("file" in target) throw usageError("streams reset doesn't support --from-file");
    const inputs = application.partitions.filter(
      ({ topic }) => kindOf(topic, application) === "input",
    );
    const offsets = await planReset(requests, target, storedOf(application), inputs.map(placeOf));
    const directory = stateIn(args.text("--state-dir"), say);
    const tasks = directory === undefined ? [] : tasksIn(directory, application.groupId);
    const steps = stepsOf(application, offsets, tasks);
    if (args.has("--dry-run")) {
      const code = showChanges(
        call,
        steps.map((step) => ({ ...step, error: null })),
      );
      say("dry run: nothing was changed");
      return code;
    }
    if (application.members.length > 0) {
      throw new CommandError(
        `${application.groupId} is still running with ${counted(application.members.length, "member")}; stop it first ('gofka groups describe ${application.groupId}' lists the members)`,
      );
    }
    await confirm(
      `This deletes ${counted(application.ownTopics.length, "topic")} and all state of ${application.groupId}, and resets the offsets of ${counted(inputs.length, "partition")}.`,
    );
    const errors = await carryOut(requests, application, offsets);
    if (directory !== undefined) forget(directory, application.groupId);
    return showChanges(
      call,
      steps.map((step) => ({ ...step, error: errors.get(keyOf(step)) ?? null })),
    );
  },
});

function placeOf({ topic, partition }: { readonly topic: string; readonly partition: number }) {
  return { topic, partition };
}

function keyOf({ name, partition }: Pick<Step, "name" | "partition">): string {
  return `${name} ${partition}`;
}

function storedOf({ groupId, partitions }: StreamsApplication) {
  const offsets = partitions.flatMap(({ topic, partition, committed, metadata }) =>
    committed === null ? [] : [{ topic, partition, offset: committed, leaderEpoch: -1, metadata }],
  );
  return { groupId, offsets, error: null };
}

function stepsOf(
  { ownTopics }: StreamsApplication,
  offsets: readonly PlannedOffset[],
  tasks: readonly string[],
): Step[] {
  const nothing = { partition: null, before: null, offset: null };
  return [
    ...offsets.map(({ topic, partition, before, offset }) => ({
      ...{ does: "read", name: topic },
      ...{ partition, before, offset },
    })),
    ...ownTopics.map((name) => ({ does: "delete", name, ...nothing })),
    ...tasks.map((name) => ({ does: "forget", name, ...nothing })),
  ];
}

/**
 * Also deletes the offsets of internal topics, which would be wrong once the topics are re-created.
 */
async function carryOut(
  requests: AdminRequests,
  application: StreamsApplication,
  offsets: readonly PlannedOffset[],
): Promise<Map<string, ClientError | null>> {
  const { groupId, partitions, ownTopics } = application;
  const errors = new Map<string, ClientError | null>();
  const own = partitions.filter(({ topic }) => ownTopics.includes(topic)).map(placeOf);
  if (own.length > 0) await deleteGroupOffsets(requests, groupId, own);
  if (offsets.length > 0) {
    for (const { topic: name, partition, error } of await setGroupOffsets(
      requests,
      groupId,
      offsets,
    ))
      errors.set(keyOf({ name, partition }), error);
  }
  for (const { topic: name, error } of await deleteTopics(requests, ownTopics)) {
    errors.set(keyOf({ name, partition: null }), error);
  }
  return errors;
}

/** Returns undefined if the directory holds no state. Opening it would create some. */
function stateIn(directory: string | undefined, say: (text: string) => void): string | undefined {
  if (directory === undefined || isStateDirectory(directory)) return directory;
  say(`no application state found in ${directory}`);
  return undefined;
}

/** Throws if the directory belongs to another application or is in use. */
function tasksIn(directory: string, applicationId: string): readonly string[] {
  const states = openStateDirectory(directory, applicationId);
  try {
    return states.taskIds();
  } finally {
    states.close();
  }
}

function forget(directory: string, applicationId: string): void {
  const states = openStateDirectory(directory, applicationId);
  try {
    for (const task of states.taskIds()) states.remove(task);
  } finally {
    states.close();
  }
}

// `gofka cluster features`.

import { nearestName } from "../../../../protocol/src/base/nearest-name.ts";
import type {
  DescribedFeature,
  FeatureUpdate,
} from "../../../../clients/node/src/admin/cluster-state.ts";
import {
  describeFeatures,
  updateFeatures,
} from "../../../../clients/node/src/admin/cluster-state.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import { integerOf } from "../../frame/given.ts";
import { verb } from "../../frame/verb.ts";

const LEVEL_MAX = 32_767;
const types: Readonly<Record<string, NonNullable<FeatureUpdate["type"]>>> = {
  safe: "safe-downgrade",
  unsafe: "unsafe-downgrade",
};

export const command = verb({
  description: "shows the levels on which a cluster has settled, or moves it to others",
  options: {
    "--set": { description: "moves a feature to this level", value: "NAME=LEVEL", isMany: true },
    "--downgrade": {
      description: "lets --set go down; unsafe: also where something is lost",
      value: "HOW",
      among: ["safe", "unsafe"],
    },
    "--dry-run": { description: "with --set: checks all and changes nothing" },
  },
  gives: {
    feature: "its name",
    level: "the level in force; 0: none",
    min: "the lowest that the broker can do",
    max: "the highest that it can do",
  },
  changes: true,
  confirms: "--set",
  details: "Most levels cannot be taken back: nodes of older releases cannot join any more.",
  async run({ args, show, say, confirm, requests: connect }) {
    const requests = await connect();
    const how = args.text("--downgrade");
    const type = types[how ?? "upgrade"] ?? "upgrade";
    const updates = args.pairs("--set").map(([feature, level]) => ({
      ...{ feature, type },
      level: integerOf(`--set ${feature}`, level, { max: LEVEL_MAX }),
    }));
    const before = await describeFeatures(requests);
    for (const update of updates) check(update, before);
    if (updates.length > 0) {
      const validateOnly = args.has("--dry-run");
      const names = updates.map(({ feature, level }) => `${feature} to ${level}`).join(", ");
      if (!validateOnly) await confirm(`This moves the cluster: ${names}`);
      for (const { error } of await updateFeatures(requests, updates, { validateOnly })) {
        if (error !== null) throw new CommandError(error.message);
      }
      if (validateOnly) say("nothing has been changed: this was --dry-run");
    } else if (how !== undefined) throw usageError("--downgrade goes with --set NAME=LEVEL");
    const features = updates.length === 0 ? before : await describeFeatures(requests);
    show(
      features.map(({ feature, level, supportedMin: min, supportedMax: max }) => ({
        ...{ feature, level, min, max },
      })),
    );
  },
});

/** Catches errors that brokers would describe in terms of Kafka's own tools. */
function check({ feature, level, type }: FeatureUpdate, known: readonly DescribedFeature[]): void {
  const names = known.map((each) => each.feature);
  const found = known.find((each) => each.feature === feature);
  if (found === undefined) {
    const nearest = nearestName(feature, names);
    const hint =
      nearest === undefined ? `there are ${names.join(", ")}` : `did you mean ${nearest}?`;
    throw new CommandError(`there is no feature "${feature}"; ${hint}`);
  }
  if (level < found.level && type === "upgrade") {
    throw new CommandError(
      `${feature} is on level ${found.level}: it goes down to ${level} only with --downgrade safe`,
    );
  }
}

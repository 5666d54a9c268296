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
  description: "show or change feature levels",
  options: {
    "--set": { description: "set a feature to this level", value: "NAME=LEVEL", isMany: true },
    "--downgrade": {
      description: "allow --set to lower a level; unsafe also allows losing metadata",
      value: "HOW",
      among: ["safe", "unsafe"],
    },
    "--dry-run": { description: "with --set, validate without making changes" },
  },
  gives: {
    feature: "feature name",
    level: "finalized level; 0 if disabled",
    min: "lowest level that the broker supports",
    max: "highest level that the broker supports",
  },
  changes: true,
  writesWith: "--set",
  confirms: "--set",
  details: "Most upgrades can't be undone, and prevent nodes of older releases from joining.",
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
      if (!validateOnly) await confirm(`This changes feature levels: ${names}`);
      for (const { error } of await updateFeatures(requests, updates, { validateOnly })) {
        if (error !== null) throw new CommandError(error.message);
      }
      if (validateOnly) say("dry run: nothing was changed");
    } else if (how !== undefined) throw usageError("--downgrade requires --set NAME=LEVEL");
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
      nearest === undefined
        ? `available features: ${names.join(", ")}`
        : `did you mean ${nearest}?`;
    throw new CommandError(`unknown feature "${feature}"; ${hint}`);
  }
  if (level < found.level && type === "upgrade") {
    throw new CommandError(
      `${feature} is at level ${found.level}; lowering it to ${level} requires --downgrade safe`,
    );
  }
}

// The position in a partition that a preview aims for. Resetting offsets and deleting records share it.

import Type from "typebox";
import type { Static } from "typebox";
import type { PlannedOffset } from "../../../reports/reset-plan.ts";
import { PlanError, planReset } from "../../../reports/reset-plan.ts";
import { ApiError } from "../../errors.ts";
import { Long, Natural, nullable, oneOf, strict } from "../../schemas.ts";

export const PARTITIONS_MAX = 50_000;

export const PartitionIds = Type.Array(Natural, {
  minItems: 1,
  maxItems: PARTITIONS_MAX,
  description: "Default: all partitions.",
});

export const fixedTargets = [
  oneOf(["earliest", "latest"]),
  strict({ offset: Long }),
  strict({ timestamp_ms: Long }),
] as const;
export const shiftTarget = strict({
  shift: Type.Integer({ minimum: -Number.MAX_SAFE_INTEGER, maximum: Number.MAX_SAFE_INTEGER }),
});
type Target = Static<(typeof fixedTargets)[number] | typeof shiftTarget>;

export const Adjusted = nullable(
  oneOf(["before_start", "after_end", "no_later_record"], {
    description: "Reason why the offset is the start or the end of the log instead of the target.",
  }),
);

type PlanArguments = Parameters<typeof planReset>;

export async function planFor(
  admin: PlanArguments[0],
  target: Target,
  partitions: PlanArguments[2],
  committed?: PlanArguments[3],
): Promise<PlannedOffset[]> {
  const to =
    typeof target === "string"
      ? { at: target }
      : "timestamp_ms" in target
        ? { at: target.timestamp_ms }
        : target;
  try {
    return await planReset(admin, to, partitions, committed);
  } catch (error) {
    if (!(error instanceof PlanError)) throw error;
    throw new ApiError(error.reason === "no leader" ? 503 : 409, error.message);
  }
}

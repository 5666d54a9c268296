// AlterUserScramCredentials, with Kafka's checks and messages (`ScramControlManager`). Keys travel
// as base64. The salted password never leaves the front door that received the request.

import { bytesFromBase64 } from "../../../../protocol/src/base/base64.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../../protocol/src/kafka/records/metadata-record.ts";
import { requireLevel } from "../feature-levels.ts";
import { planned } from "../operation.ts";
import type { Plan, PlanContext, Refusal } from "../plan.ts";
import { accepted, duplicates, listed, refusal } from "../plan.ts";

const deletion = { name: "string", mechanism: "number" } as const;
const upsertion = {
  ...deletion,
  iterations: "number",
  salt: "string",
  storedKey: "string",
  serverKey: "string",
} as const;

type Deletion = { readonly name: string; readonly mechanism: number };
type Upsertion = Deletion & {
  readonly iterations: number;
  readonly salt: string;
  readonly storedKey: string;
  readonly serverKey: string;
};
export type ScramChange = {
  readonly deletions: readonly Deletion[];
  readonly upsertions: readonly Upsertion[];
};
type Altered = Refusal & { readonly user: string };

export const alterScramUsers = planned({
  message: { deletions: [deletion], upsertions: [upsertion] },
  askedBy: "anyNode",
  plan: (context, change) => listed(planAlterScramUsers(context, change)),
  refuse: (change, why) => ({ results: usersOf(change).map((user) => ({ user, ...why })) }),
  answeredWhen: "applied",
  ifLost: "report",
});

const ITERATIONS_MIN = 4096;
const ITERATIONS_MAX = 16_384;
/** SCRAM-SHA-256 and SCRAM-SHA-512. */
const mechanisms: readonly number[] = [1, 2];

function usersOf({ deletions, upsertions }: ScramChange): readonly string[] {
  return [...new Set([...deletions, ...upsertions].map(({ name }) => name))];
}

export function planAlterScramUsers(
  context: PlanContext,
  change: ScramChange,
): Plan<readonly Altered[]> {
  const { image } = context;
  const users = usersOf(change);
  const tooEarly = requireLevel(image, "scramUsers");
  if (tooEarly !== undefined) {
    return { records: [], results: users.map((user) => ({ user, ...tooEarly })) };
  }
  const { deletions, upsertions } = change;
  const twice = duplicates([...deletions, ...upsertions].map(({ name }) => name));
  const records: MetadataRecord[] = [];
  const judge = (name: string, problem: Refusal | undefined, record: MetadataRecord): Altered => {
    if (problem === undefined) records.push(record);
    return { user: name, ...(problem ?? accepted) };
  };
  const results = [
    ...deletions
      .filter(({ name }) => !twice.has(name))
      .map((each) => {
        const isThere = image.scram.get(each.name, each.mechanism) !== undefined;
        const problem = problemOf(each) ?? (isThere ? undefined : notThere);
        return judge(each.name, problem, { kind: "RemoveUserScramCredentialRecord", value: each });
      }),
    ...upsertions
      .filter(({ name }) => !twice.has(name))
      .map((each) => {
        const value = {
          ...each,
          salt: bytesFromBase64(each.salt),
          storedKey: bytesFromBase64(each.storedKey),
          serverKey: bytesFromBase64(each.serverKey),
        };
        const problem =
          problemOf(each) ??
          iterationsProblem(each.iterations) ??
          (each.storedKey === "" ? withoutPassword : undefined);
        return judge(each.name, problem, { kind: "UserScramCredentialRecord", value });
      }),
    ...[...twice].map((user) => ({ user, ...alteredTwice })),
  ];
  return { records, results, inParts: true };
}

const alteredTwice = refusal(
  ErrorCode.DUPLICATE_RESOURCE,
  "A user credential cannot be altered twice in the same request",
);
const withoutPassword = refusal(
  ErrorCode.UNACCEPTABLE_CREDENTIAL,
  "The salted password must not be empty",
);
const notThere = refusal(
  ErrorCode.RESOURCE_NOT_FOUND,
  "Attempt to delete a user credential that does not exist",
);

function problemOf({ name, mechanism }: Deletion): Refusal | undefined {
  const { UNACCEPTABLE_CREDENTIAL, UNSUPPORTED_SASL_MECHANISM } = ErrorCode;
  if (name === "") return refusal(UNACCEPTABLE_CREDENTIAL, "Username must not be empty");
  if (mechanisms.includes(mechanism)) return undefined;
  return refusal(UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism");
}

function iterationsProblem(iterations: number): Refusal | undefined {
  const { UNACCEPTABLE_CREDENTIAL } = ErrorCode;
  if (iterations < ITERATIONS_MIN) return refusal(UNACCEPTABLE_CREDENTIAL, "Too few iterations");
  if (iterations > ITERATIONS_MAX) return refusal(UNACCEPTABLE_CREDENTIAL, "Too many iterations");
  return undefined;
}

// ElectLeaders: v0-2. Which replica leads: the preferred one, or any that is in sync.
//
// Version notes:
// - v0: the preferred one only
// - v1: the kind of election; an error of the whole request (KIP-460)
// - v2: flexible

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from "../../../../protocol/src/kafka/messages/43-elect-leaders.ts";
import type { ArgsOf, ReplyOf } from "../../../runtime/actor.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { onCluster } from "../../../security/need.ts";
import type { ControllerProtocol } from "../../controller/messages.ts";
import { askedBy } from "../asked-by.ts";
import { askController, errorOfController } from "../ask-controller.ts";
import { errorText } from "../error-text.ts";
import type { FrontDesk } from "../front-desk.ts";
import { handler } from "./handler.ts";

type LeaderElection = ArgsOf<ControllerProtocol, "electLeaders">;
type ElectionResult = ReplyOf<ControllerProtocol, "electLeaders">["results"][number];

const PREFERRED = 0;
const UNCLEAN = 1;
const KINDS_FROM_VERSION = 1;

export const electLeaders = handler({
  request: ElectLeadersRequest,
  response: ElectLeadersResponse,
  versions: [0, 2],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER"),
      refused: (errorCode, request, { apiVersion }) =>
        respond(apiVersion, electionOf(request, apiVersion), { errorCode }),
    }),
  ],

  *handle(context, request) {
    const { desk, apiVersion } = context;
    const election = electionOf(request, apiVersion);
    const { electionType } = election;
    const isKnown = electionType === PREFERRED || electionType === UNCLEAN;
    const elected = isKnown
      ? yield* elect(desk, { ...election, askedBy: askedBy(context) }, request.timeoutMs)
      : { errorCode: ErrorCode.INVALID_REQUEST };
    return respond(apiVersion, election, elected);
  },
});

function electionOf(request: ElectLeadersRequest, apiVersion: number): LeaderElection {
  const electionType = apiVersion >= KINDS_FROM_VERSION ? request.electionType : PREFERRED;
  const topics = request.topicPartitions?.map(({ topic, partitions }) => ({
    name: topic,
    partitionIds: partitions,
  }));
  return { electionType, topics: topics ?? null };
}

function respond(apiVersion: number, election: LeaderElection, elected: Elected) {
  const { errorCode = ErrorCode.NONE, results = refuseAll(election, errorCode) } = elected;
  const replicaElectionResults = results.map(({ name, partitions }) => ({
    topic: name,
    partitionResult: partitions.map(({ errorMessage, ...result }) => ({
      ...result,
      errorMessage: errorText(errorMessage),
    })),
  }));
  // Before there was one error for all, each partition had it.
  return { replicaElectionResults, ...(apiVersion >= KINDS_FROM_VERSION && { errorCode }) };
}

type Elected = {
  readonly errorCode?: ErrorCode;
  readonly results?: readonly ElectionResult[];
};

function* elect(
  desk: FrontDesk,
  election: LeaderElection & { readonly askedBy: string },
  timeoutMs: number,
): Routine<Elected> {
  const answer = yield* askController(desk, "electLeaders", election, timeoutMs);
  if (!answer.ok) return { errorCode: errorOfController(answer) };
  const { results } = answer.value;
  // Where nobody leads that is so of the whole request.
  const isLed = results.every(({ partitions }) =>
    partitions.every(({ errorCode }) => errorCode !== ErrorCode.NOT_CONTROLLER),
  );
  if (!isLed) return { errorCode: ErrorCode.NOT_CONTROLLER };
  const [first] = results;
  const isRefused = election.topics === null && first?.name === "";
  return isRefused ? { errorCode: first.partitions[0]!.errorCode } : { results };
}

function refuseAll(
  { topics, electionType }: LeaderElection,
  errorCode: ErrorCode,
): readonly ElectionResult[] {
  const errorMessage =
    errorCode === ErrorCode.INVALID_REQUEST ? `Unknown election type ${electionType}` : null;
  const why = { errorCode, errorMessage };
  return (topics ?? []).map(({ name, partitionIds }) => ({
    name,
    partitions: partitionIds.map((partitionId) => ({ partitionId, ...why })),
  }));
}

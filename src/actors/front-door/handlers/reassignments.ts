// Handlers that move replicas and leadership between brokers: AlterPartitionReassignments,
// ListPartitionReassignments and ElectLeaders.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from "../../../../protocol/src/kafka/messages/43-elect-leaders.ts";
import {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from "../../../../protocol/src/kafka/messages/45-alter-partition-reassignments.ts";
import {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from "../../../../protocol/src/kafka/messages/46-list-partition-reassignments.ts";
import { isReassigned } from "../../../metadata/reassignment.ts";
import type { ArgsOf, ReplyOf } from "../../../runtime/actor.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { onCluster } from "../../../security/authorizer.ts";
import type { ControllerProtocol } from "../../controller/messages.ts";
import { askControllerOrRefuse, askController, errorOfController } from "../ask-controller.ts";
import { askedBy } from "../request-context.ts";
import { errorText } from "../responses.ts";
import type { FrontDoorServices } from "../services.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ AlterPartitionReassignments
//
// Starts or cancels reassignments.
// - v1: can forbid changing the replication factor (KIP-860)

export const alterPartitionReassignments = handler({
  request: AlterPartitionReassignmentsRequest,
  response: AlterPartitionReassignmentsResponse,
  versions: [0, 1],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER"),
      refused: (errorCode, { topics }) => ({
        errorCode,
        errorMessage: null,
        // Kafka repeats the error for each partition.
        responses: topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex }) => ({
            partitionIndex,
            errorCode,
            errorMessage: null,
          })),
        })),
      }),
    }),
  ],

  *handle(context, { topics, allowReplicationFactorChange, timeoutMs }) {
    const { services } = context;
    const asked = topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex: index, replicas }) => ({ index, replicas })),
    }));
    const args = {
      topics: asked,
      mayChangeFactor: allowReplicationFactorChange,
      askedBy: askedBy(context),
    };
    const { results } = yield* askControllerOrRefuse(
      services,
      "reassignPartitions",
      args,
      timeoutMs,
    );
    const responses = results.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ index, errorCode, errorMessage }) => ({
        partitionIndex: index,
        errorCode,
        errorMessage: errorText(errorMessage),
      })),
    }));
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      allowReplicationFactorChange,
      responses,
    };
  },
});

// ------------------------------------------------------------ ListPartitionReassignments
//
// Omits partitions that don't exist or aren't being reassigned.

export const listPartitionReassignments = handler({
  request: ListPartitionReassignmentsRequest,
  response: ListPartitionReassignmentsResponse,
  versions: [0, 0],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("DESCRIBE"),
      refused: (errorCode) => ({ errorCode, errorMessage: null, topics: [] }),
    }),
  ],

  *handle({ image }, request) {
    const asked =
      request.topics ?? image.topics().map(({ name }) => ({ name, partitionIndexes: null }));
    const topics = asked.flatMap(({ name, partitionIndexes }) => {
      const all = image.topicByName(name)?.partitions ?? [];
      const partitions = all
        .filter(({ partitionId }) => partitionIndexes?.includes(partitionId) ?? true)
        .filter((partition) => isReassigned(partition))
        .map(({ partitionId: partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
          partitionIndex,
          replicas,
          addingReplicas,
          removingReplicas,
        }));
      return partitions.length === 0 ? [] : [{ name, partitions }];
    });
    return { errorCode: ErrorCode.NONE, errorMessage: null, topics };
  },
});

// ------------------------------------------------------------ ElectLeaders
//
// - v0: preferred elections only
// - v1: election type, top-level error (KIP-460)
// - v2: flexible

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
    const { services, apiVersion } = context;
    const election = electionOf(request, apiVersion);
    const { electionType } = election;
    const isKnown = electionType === PREFERRED || electionType === UNCLEAN;
    const elected = isKnown
      ? yield* elect(services, { ...election, askedBy: askedBy(context) }, request.timeoutMs)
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

function respond(apiVersion: number, election: LeaderElection, elected: ElectionOutcome) {
  const { errorCode = ErrorCode.NONE, results = refuseAll(election, errorCode) } = elected;
  const replicaElectionResults = results.map(({ name, partitions }) => ({
    topic: name,
    partitionResult: partitions.map(({ errorMessage, ...result }) => ({
      ...result,
      errorMessage: errorText(errorMessage),
    })),
  }));
  // v0 has no top-level error, so only the partitions carry it.
  return { replicaElectionResults, ...(apiVersion >= KINDS_FROM_VERSION && { errorCode }) };
}

type ElectionOutcome = {
  readonly errorCode?: ErrorCode;
  readonly results?: readonly ElectionResult[];
};

function* elect(
  services: FrontDoorServices,
  election: LeaderElection & { readonly askedBy: string },
  timeoutMs: number,
): Routine<ElectionOutcome> {
  const answer = yield* askController(services, "electLeaders", election, timeoutMs);
  if (!answer.ok) return { errorCode: errorOfController(answer) };
  const { results } = answer.value;
  // NOT_CONTROLLER applies to the whole request.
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

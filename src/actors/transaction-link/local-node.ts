// Answers questions for this node's coordinators and partitions, from a local or a remote link.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Effect, Routine } from "../../runtime/routine.ts";
import { ask, askAll, askEffect } from "../../runtime/routine.ts";
import { groupCoordinatorRef } from "../group-coordinator/messages.ts";
import { partitionRef } from "../partition/messages.ts";
import { transactionCoordinatorRef } from "../transaction/messages.ts";
import type { AddQuestion, KnowsQuestion, MarkQuestion, Question } from "./wire.ts";
import { codeCount } from "./wire.ts";
import type { TransactionMarker } from "./messages.ts";

/** The actor may have to wait for a disk, or for a replica to drop out of the in-sync set. */
export const ANSWER_WITHIN_MS = 10_000;
/** Adding partitions on behalf of a producer is part of transaction version 2 (KIP-890). */
const ADDING_VERSION = 2;

type Codes = readonly ErrorCode[];

/** Returns one error code per item in the question. */
export function* answerHere(question: Question, addPatienceMs: number): Routine<Codes> {
  switch (question[0]) {
    case "add":
      return yield* add(question, addPatienceMs);
    case "mark":
      return yield* mark(question);
    case "knows":
      return yield* knows(question);
  }
}

export function repeatError(question: Question, errorCode: ErrorCode): Codes {
  return Array.from({ length: codeCount(question) }, () => errorCode);
}

function* add(question: AddQuestion, waitMs: number): Routine<Codes> {
  const [, [topicId, index], transactionalId, producerId, producerEpoch, adds, named] = question;
  const partitions = named.flatMap(([topicName, indexes]) =>
    indexes.map((each) => ({ topicName, index: each })),
  );
  const args = {
    transactionalId,
    producerId,
    producerEpoch,
    partitions,
    verifyOnly: !adds,
    transactionVersion: ADDING_VERSION,
    waitMs,
  };
  const coordinator = transactionCoordinatorRef(topicId, index);
  const outcome = yield* ask(coordinator, "addPartitions", args, ANSWER_WITHIN_MS);
  return outcome.ok ? outcome.value.errorCodes : repeatError(question, errorOfCoordinator(outcome));
}

function errorOfCoordinator(outcome: Outcome<unknown>): ErrorCode {
  return !outcome.ok && outcome.fault === "timeout"
    ? ErrorCode.COORDINATOR_NOT_AVAILABLE
    : ErrorCode.NOT_COORDINATOR;
}

function* mark(question: MarkQuestion): Routine<Codes> {
  const [, producerId, producerEpoch, coordinatorEpoch, isCommit, transactionVersion, partitions] =
    question;
  const marker = { producerId, producerEpoch, coordinatorEpoch, isCommit, transactionVersion };
  const questions = partitions.map(([topicId, index, isOfGroups]) =>
    isOfGroups ? toGroups(topicId, index, marker) : toPartition(topicId, index, marker),
  );
  const outcomes = yield* askAll<{ readonly errorCode: ErrorCode }>(questions);
  return outcomes.map((outcome) => (outcome.ok ? outcome.value.errorCode : errorOfFault(outcome)));
}

function toPartition(topicId: string, index: number, marker: TransactionMarker): Effect {
  return askEffect(partitionRef(topicId, index), "endTransaction", marker, ANSWER_WITHIN_MS);
}

/** The group coordinator writes the marker, to keep it in order with its own writes. */
function toGroups(topicId: string, index: number, marker: TransactionMarker): Effect {
  return askEffect(groupCoordinatorRef(topicId, index), "endTransaction", marker, ANSWER_WITHIN_MS);
}

function errorOfFault(outcome: Outcome<unknown>): ErrorCode {
  return !outcome.ok && outcome.fault === "timeout"
    ? ErrorCode.REQUEST_TIMED_OUT
    : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

function* knows(question: KnowsQuestion): Routine<Codes> {
  const [, [topicId, at], producerId, producerEpoch, topicName, index] = question;
  const args = { producerId, producerEpoch, topicName, index };
  const coordinator = transactionCoordinatorRef(topicId, at);
  const outcome = yield* ask(coordinator, "knowsTransaction", args, ANSWER_WITHIN_MS);
  if (!outcome.ok) return [errorOfCoordinator(outcome)];
  const { errorCode, isKnown } = outcome.value;
  return [errorCode === ErrorCode.NONE && !isKnown ? ErrorCode.INVALID_TXN_STATE : errorCode];
}

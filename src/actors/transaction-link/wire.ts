// Messages between the transaction links of two nodes, on the bulk lane: questions, and the error
// codes that answer them. One message carries all items for a node from one run of turns. Incoming
// messages are validated field by field.

import type { Check } from "../../base/message-checks.ts";
import { isCount, isErrorCode, isInt32, listOf, tuple } from "../../base/message-checks.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";

export const CHANNEL = "transactions";

/** Transactions identify topics by name. */
type Named = readonly [topicName: string, indexes: readonly number[]];

/** Asks a coordinator to add partitions to a transaction, or to verify them. */
export type AddQuestion = readonly [
  "add",
  coordinator: readonly [topicId: string, index: number],
  transactionalId: string,
  producerId: number,
  producerEpoch: number,
  adds: boolean,
  partitions: readonly Named[],
];
/** Asks partition leaders to write a marker. */
export type MarkQuestion = readonly [
  "mark",
  producerId: number,
  producerEpoch: number,
  coordinatorEpoch: number,
  isCommit: boolean,
  transactionVersion: number,
  /** `isOfGroups` is true for partitions of `__consumer_offsets`. */
  partitions: readonly (readonly [topicId: string, index: number, isOfGroups: boolean])[],
];
/** Asks a coordinator whether it knows a transaction. Returns NONE if so, or INVALID_TXN_STATE. */
export type KnowsQuestion = readonly [
  "knows",
  coordinator: readonly [topicId: string, index: number],
  producerId: number,
  producerEpoch: number,
  topicName: string,
  index: number,
];
export type Question = AddQuestion | MarkQuestion | KnowsQuestion;

export type Item =
  | readonly ["ask", id: number, question: Question]
  | readonly ["answer", id: number, errorCodes: readonly ErrorCode[]];

// ---------------------------------------------------------------- reading

/** Maximum items per message. */
export const ITEMS_MAX = 2000;
const LIST_MAX = 1_000_000;

/** Returns undefined if the message is malformed. */
export function readItems(value: unknown): readonly Item[] | undefined {
  const isMessage = Array.isArray(value) && value.length <= ITEMS_MAX && value.every(isItem);
  return isMessage ? (value as unknown as readonly Item[]) : undefined;
}

const isText: Check = (value) => typeof value === "string";
const isFlag: Check = (value) => typeof value === "boolean";
const is =
  (word: string): Check =>
  (value) =>
    value === word;

const isPlace = tuple(isText, isInt32);
const questions: readonly Check[] = [
  tuple(
    is("add"),
    isPlace,
    isText,
    isCount,
    isInt32,
    isFlag,
    listOf(tuple(isText, listOf(isInt32, LIST_MAX)), LIST_MAX),
  ),
  tuple(
    is("mark"),
    isCount,
    isInt32,
    isInt32,
    isFlag,
    isInt32,
    listOf(tuple(isText, isInt32, isFlag), LIST_MAX),
  ),
  tuple(is("knows"), isPlace, isCount, isInt32, isText, isInt32),
];
const isQuestion: Check = (value) => questions.some((isRight) => isRight(value));
const isAsk = tuple(is("ask"), isCount, isQuestion);
const isAnswer = tuple(is("answer"), isCount, listOf(isErrorCode, LIST_MAX));
const isItem: Check = (value) => isAsk(value) || isAnswer(value);

// ---------------------------------------------------------------- sizes

/** Returns the number of error codes in the answer. */
export function codeCount(question: Question): number {
  switch (question[0]) {
    case "add":
      return question[6].reduce((sum, [, indexes]) => sum + indexes.length, 0);
    case "mark":
      return question[6].length;
    case "knows":
      return 1;
  }
}

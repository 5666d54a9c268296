// Validators for the fields of messages from other nodes.

export type Check = (value: unknown) => boolean;

const INT32_MAX = 0x7fff_ffff;

export const isCount: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0;
export const isInt32: Check = (value) => isCount(value) && (value as number) <= INT32_MAX;
export const isErrorCode: Check = (value) =>
  Number.isInteger(value) && Math.abs(value as number) < 32_768;

export const tuple =
  (...fields: readonly Check[]): Check =>
  (value) =>
    Array.isArray(value) &&
    value.length === fields.length &&
    fields.every((isRight, at) => isRight(value[at]));

export const listOf =
  (isRight: Check, lengthMax: number): Check =>
  (value) =>
    Array.isArray(value) && value.length <= lengthMax && value.every(isRight);

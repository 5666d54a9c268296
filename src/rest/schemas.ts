// Schemas that many routes share.

import Type from "typebox";
import type { TObject, TProperties, TSchema, TSchemaOptions } from "typebox";

const INT32_MAX = 0x7fff_ffff;

/** A partition number, broker id or count. */
export const Natural = Type.Integer({ minimum: 0, maximum: INT32_MAX });
/** An offset, or a time in milliseconds since 1970. */
export const Long = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
export const TopicName = Type.String({ minLength: 1, maxLength: 249 });
/** A group id, user name or the like. Kafka's strings hold 32,767 bytes, up to 4 per character. */
export const Name = Type.String({ minLength: 1, maxLength: 8_191 });

export const nullable = <T extends TSchema>(schema: T) => Type.Union([schema, Type.Null()]);

/** One of a fixed set of words. */
export function oneOf<const Word extends string>(words: readonly Word[], options?: TSchemaOptions) {
  return Type.Unsafe<Word>(Type.String({ enum: words, ...options }));
}

/** An object in a request. Unknown fields are rejected, so a typo can't go unnoticed. */
export function strict<Properties extends TProperties>(
  properties: Properties,
  title?: string,
  example?: object,
): TObject<Properties> {
  return Type.Object(properties, {
    additionalProperties: false,
    ...(title && { title }),
    ...(example && { examples: [example] }),
  });
}

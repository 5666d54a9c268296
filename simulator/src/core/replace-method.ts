// Puts another method in the place of one, until it is mended: the last first, or one of a world that is over
// would stay, and look at all that come after it.

import { assert } from "../../../protocol/src/base/assert.ts";

export function replaceMethod<T extends object>(
  owner: T,
  name: string,
  make: (kept: never) => unknown,
): () => void {
  const descriptor = Object.getOwnPropertyDescriptor(owner, name);
  if (descriptor === undefined) throw new Error(`there is no ${name} to spoil`);
  const value: unknown = make(descriptor.value as never);
  Object.defineProperty(owner, name, { value, configurable: true, writable: true });
  return () => {
    const isLast = Object.getOwnPropertyDescriptor(owner, name)?.value === value;
    assert(isLast, `${name} was replaced again, and that is not mended yet`);
    Object.defineProperty(owner, name, descriptor);
  };
}

export function replaceGetter<T extends object, K extends keyof T & string>(
  owner: T,
  name: K,
  value: (of: T) => T[K],
): () => void {
  const descriptor = Object.getOwnPropertyDescriptor(owner, name);
  if (descriptor?.get === undefined) throw new Error(`there is no ${name} to spoil`);
  Object.defineProperty(owner, name, {
    configurable: true,
    get(this: T) {
      return value(this);
    },
  });
  return () => void Object.defineProperty(owner, name, descriptor);
}

// Temporarily replaces a method or getter of a production class. Undo replacements in reverse
// order. Otherwise a finished world's wrapper stays installed and affects later worlds.

import { assert } from "../../../protocol/src/base/assert.ts";

export function replaceMethod<T extends object>(
  owner: T,
  name: string,
  make: (kept: never) => unknown,
): () => void {
  const descriptor = Object.getOwnPropertyDescriptor(owner, name);
  if (descriptor === undefined) throw new Error(`can't replace ${name}: no such property`);
  const value: unknown = make(descriptor.value as never);
  Object.defineProperty(owner, name, { value, configurable: true, writable: true });
  return () => {
    const isLast = Object.getOwnPropertyDescriptor(owner, name)?.value === value;
    assert(isLast, `${name} was replaced again; undo that replacement first`);
    Object.defineProperty(owner, name, descriptor);
  };
}

export function replaceGetter<T extends object, K extends keyof T & string>(
  owner: T,
  name: K,
  value: (of: T) => T[K],
): () => void {
  const descriptor = Object.getOwnPropertyDescriptor(owner, name);
  if (descriptor?.get === undefined) throw new Error(`can't replace ${name}: no such property`);
  Object.defineProperty(owner, name, {
    configurable: true,
    get(this: T) {
      return value(this);
    },
  });
  return () => void Object.defineProperty(owner, name, descriptor);
}

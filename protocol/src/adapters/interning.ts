// Keeps one object per string for as long as the program references it. This is an adapter because
// it observes the garbage collector.

/** Returns a function that calls `make` only if no object for the text is in use. */
export function interning<T extends object>(make: (text: string) => T): (text: string) => T {
  const known = new Map<string, WeakRef<T>>();
  const collected = new FinalizationRegistry<string>((text) => {
    if (known.get(text)?.deref() === undefined) known.delete(text);
  });
  return (text) => {
    const found = known.get(text)?.deref();
    if (found !== undefined) return found;
    const made = make(text);
    known.set(text, new WeakRef(made));
    collected.register(made, text);
    return made;
  };
}

const letters: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", "0": "\0" };

/**
 * Resolves kcat's backslash escapes and `\uXXXX`. `\xfe` is one byte; everything else is UTF-8. A
 * trailing backslash is kept.
 */
export function unescaped(text: string): Buffer {
  const pieces = text.matchAll(/\\x([\da-fA-F]{2})|((?:\\u[\da-fA-F]{4})+)|\\(.)|[^\\]+|\\/gsu);
  return Buffer.concat(
    Array.from(pieces, ([piece, byte, units, letter]) => {
      if (byte !== undefined) return Buffer.from(byte, "hex");
      if (units !== undefined) return Buffer.from(JSON.parse(`"${units}"`) as string);
      return Buffer.from(letter === undefined ? piece : (letters[letter] ?? letter));
    }),
  );
}

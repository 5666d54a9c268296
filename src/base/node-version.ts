// Checks the Node.js version. This runs first, because an older Node.js would fail on the rest of
// the package with a confusing syntax error.

/** Returns an error message if the version lacks zstd, which reached Node 22.15 and 23.8. */
export function nodeVersionProblem(version: string): string | undefined {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  if (major === 23 && minor < 8)
    return `Gofka needs Node 23.8 or newer on Node 23, but this is Node ${version}.`;
  if (major > 22 || (major === 22 && minor >= 15)) return undefined;
  return `Gofka needs Node 22.15 or newer, but this is Node ${version}.`;
}

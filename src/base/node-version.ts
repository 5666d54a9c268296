// Whether this Node can run the published package. Asked before anything else is loaded: an older one could not
// even read it, and would say so in words that help nobody.

/** One sentence when it cannot. What it takes is zstd, which Node 23 had later than Node 22. */
export function whyTooOld(version: string): string | undefined {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  if (major === 23 && minor < 8) return `Of Node 23 Gofka needs 23.8, but this is Node ${version}.`;
  if (major > 22 || (major === 22 && minor >= 15)) return undefined;
  return `Gofka needs Node 22.15 or newer, but this is Node ${version}.`;
}

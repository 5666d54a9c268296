// Finds the root directory that contains a path. Each root may be a separate disk with its own
// queue.

/** Sorts roots so that a nested one comes before its parent. */
export function innermostFirst(roots: readonly string[]): readonly string[] {
  return [...new Set(roots)].sort((a, b) => b.length - a.length);
}

/** Returns the root that contains `path`, or "". `roots` must come from `innermostFirst`. */
export function rootOf(roots: readonly string[], path: string): string {
  for (const root of roots) if (path === root || isBelow(root, path)) return root;
  return "";
}

function isBelow(root: string, path: string): boolean {
  return path.length > root.length && path.startsWith(root) && path[root.length] === "/";
}

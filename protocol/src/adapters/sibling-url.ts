// Names a module beside the asking one for a worker thread: .ts where the sources run as they are,
// .cjs in the published package, where threads run scripts (tools/build.ts).

export function siblingUrl(importMetaUrl: string, name: string): string {
  const extension = importMetaUrl.endsWith(".ts") ? ".ts" : ".cjs";
  return new URL(`./${name}${extension}`, importMetaUrl).href;
}

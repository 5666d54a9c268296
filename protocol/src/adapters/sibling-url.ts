// Returns the URL of a worker thread's module next to the calling one: .ts when running from
// source, and .cjs in the published package (tools/build.ts).

export function siblingUrl(importMetaUrl: string, name: string): string {
  const extension = importMetaUrl.endsWith(".ts") ? ".ts" : ".cjs";
  return new URL(`./${name}${extension}`, importMetaUrl).href;
}

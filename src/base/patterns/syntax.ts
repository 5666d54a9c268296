import type { CharacterSet } from "./character-set.ts";

/** Zero-width assertions. */
export type Place = "start" | "end" | "wordEdge" | "noWordEdge";

export type Node =
  | { readonly kind: "set"; readonly set: CharacterSet }
  | { readonly kind: "place"; readonly place: Place }
  /** An empty sequence matches the empty string. */
  | { readonly kind: "sequence"; readonly items: readonly Node[] }
  | { readonly kind: "choice"; readonly items: readonly Node[] }
  | { readonly kind: "repeat"; readonly item: Node; readonly least: number; readonly most: number };

/** An invalid pattern. The messages are RE2's. */
export class PatternError extends Error {
  override readonly name = "PatternError";
}

// Checks that all controllers have the same metadata image at the same offset, whether they got
// there by log entries or by a snapshot.

import { CommittedImage } from "../../../src/actors/controller/committed-image.ts";
import { encodeMetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { replaceMethod } from "../core/replace-method.ts";
import type { Verdict } from "../core/verdict.ts";

/**
 * Comparing images is expensive, so only every Nth offset is checked. A difference lasts long
 * enough to be caught.
 */
const ONE_IN = 4;
const latin1 = new TextDecoder("latin1");

export class EqualImages {
  private readonly verdict: Verdict;
  private readonly states = new Map<number, string>();

  constructor(verdict: Verdict) {
    this.verdict = verdict;
  }

  begin(): () => void {
    // oxlint-disable-next-line typescript/no-this-alias
    const images = this;
    const mends = (["replace", "advance"] as const).map((name) =>
      replaceMethod(
        CommittedImage.prototype,
        name,
        (kept: (...args: unknown[]) => unknown) =>
          function looked(this: CommittedImage, ...args: unknown[]) {
            const result = kept.apply(this, args);
            images.look(this);
            return result;
          },
      ),
    );
    return () => mends.forEach((mend) => mend());
  }

  private look({ image }: CommittedImage): void {
    const { lastOffset } = image;
    if (lastOffset % ONE_IN !== 0) return;
    const { records } = image.snapshot();
    const lines = records.map((record) => latin1.decode(encodeMetadataRecord(record)));
    const state = lines.sort().join("\n");
    const known = this.states.get(lastOffset);
    if (known === undefined) this.states.set(lastOffset, state);
    this.verdict.hold(
      known === undefined || known === state,
      "equal metadata at equal offsets",
      () => `at ${lastOffset}:\n${JSON.stringify(known)}\n${JSON.stringify(state)}`,
    );
  }
}

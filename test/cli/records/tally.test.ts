// The report of `gofka produce` about lines that were not written.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Tally } from "../../../src/cli/records/tally.ts";
import { ClientError } from "../../../clients/node/src/client-error.ts";

const tooLarge = new ClientError("refused", "MESSAGE_TOO_LARGE", "t");
const late = new ClientError("unknown", "REQUEST_TIMED_OUT", "t");

describe("Tally", () => {
  it("reports no error when all lines are written, in any order", () => {
    const tally = new Tally();
    const callbacks = [3, 4, 7].map((line) => tally.begin(line));
    for (const callback of callbacks.toReversed()) callback(undefined);
    assert.equal(tally.written, 3);
    assert.equal(tally.errorReport(), undefined);
  });

  it("resumes at the first unwritten line, and counts the duplicates", () => {
    const tally = new Tally();
    const callbacks = [1, 2, 3, 4, 5].map((line) => tally.begin(line));
    callbacks[4]!(undefined);
    callbacks[3]!(tooLarge);
    callbacks[2]!(undefined);
    callbacks[1]!(tooLarge);
    callbacks[0]!(undefined);
    assert.equal(
      tally.errorReport(),
      "2 lines from 2 to 4 were not written: MESSAGE_TOO_LARGE: t\n" +
        "3 records written; to continue, add --skip 1; this will duplicate 2 records",
    );
  });

  it("names the line that can't be read", () => {
    const tally = new Tally();
    tally.begin(1)(undefined);
    const sentence =
      "line 2 cannot be read: it is empty\n1 record written; to continue, add --skip 1";
    tally.stop(2, "it is empty");
    assert.equal(tally.errorReport(), sentence);
  });

  it("doesn't suggest --skip if nothing new was written", () => {
    const fresh = new Tally();
    fresh.stop(3, "it has a title");
    assert.match(fresh.errorReport()!, /\n0 records written; run the command again$/);
    const resumed = new Tally(4);
    resumed.begin(5)(tooLarge);
    assert.match(resumed.errorReport()!, /; run the command again$/);
  });

  it("doesn't report a record as unwritten if its outcome is unknown", () => {
    const tally = new Tally();
    tally.begin(1)(late);
    assert.match(
      tally.errorReport()!,
      /^line 1 may be missing: REQUEST_TIMED_OUT.*\n.*may be temporary/,
    );
  });
});

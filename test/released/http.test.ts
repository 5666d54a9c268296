// Scrapers, load balancers and consoles built for a released version still find its routes, fields
// and metrics.

import { strict as assert } from "node:assert";
import { before, describe, it } from "node:test";
import * as library from "../../src/library/index.ts";
import { describeHttp } from "./http.ts";
import { lossesBetween } from "./offers.ts";
import { recordedText } from "./recorded.ts";

describe("the HTTP port", () => {
  let today: string;
  before(async () => {
    today = await describeHttp(library);
  });

  for (const [version, text] of recordedText("http.jsonl")) {
    it(`is compatible with ${version}`, () => assert.deepEqual(lossesBetween(text, today), []));
  }
});

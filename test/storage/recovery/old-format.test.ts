// Segments in formats 0 and 1, from clusters that predate Kafka 0.11. They're reported, never
// truncated, and the log continues after them.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { crc32 } from "node:zlib";
import { LogHarness } from "../../support/log-harness.ts";
import { directory } from "../../support/log-fixtures.ts";

const FIRST = `${directory}/00000000000000000000.log`;

function oldRecord(offset: number, magic: 0 | 1, value: string): Buffer {
  const content = Buffer.from(value);
  const timestamp = Buffer.alloc(magic === 0 ? 0 : 8);
  const fields = Buffer.alloc(8);
  fields.writeInt32BE(-1, 0);
  fields.writeInt32BE(content.length, 4);
  const checked = Buffer.concat([Buffer.from([magic, 0]), timestamp, fields, content]);
  const head = Buffer.alloc(16);
  head.writeBigInt64BE(BigInt(offset), 0);
  head.writeInt32BE(checked.length + 4, 8);
  head.writeUInt32BE(crc32(checked), 12);
  return Buffer.concat([head, checked]);
}

for (const magic of [0, 1] as const) {
  for (const cleanStart of [true, false]) {
    describe(`a log of format ${magic}, opened after ${cleanStart ? "a stop" : "a crash"}`, () => {
      const old = Buffer.concat([0, 1, 2, 9].map((at) => oldRecord(at, magic, `value ${at}`)));

      it("is kept and reported, and continues after its last offset", () => {
        const fixture = new LogHarness();
        fixture.files.write(FIRST, old);
        const { damaged, tornBytes } = fixture.reopen({ cleanStart, recoveryPoint: 0 });
        assert.equal(tornBytes, 0);
        const [range] = damaged;
        assert.deepEqual([range?.fromOffset, range?.toOffset], [0, 10]);
        assert.match(range!.reason, /before Kafka 0\.11: they are kept but not served/);
        assert.equal(fixture.log.logEndOffset, 10);
        fixture.append();
        assert.ok(fixture.read(10).length > 0);
        assert.equal(fixture.fault(fixture.log.read(0, 1e6, 11, true)), "corrupt");
        assert.ok(Buffer.from(fixture.files.read(FIRST)).equals(old), "the file is as it was");
      });
    });
  }
}

it("reports an old-format segment to readers when newer segments follow it", () => {
  const fixture = new LogHarness({ segmentBytes: 200 });
  for (let at = 0; at < 6; at++) fixture.append();
  fixture.driver.run(fixture.log.close());
  fixture.files.write(FIRST, oldRecord(0, 1, "before"));
  fixture.reopen({ cleanStart: true });
  const outcome = fixture.driver.try(fixture.log.read(0, 1e6, 6, true));
  assert.match(outcome?.ok === false ? outcome.detail : "", /before Kafka 0\.11/);
  assert.ok(fixture.read(5).length > 0);
});

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import fc from "fast-check";
import { CsvReader, separatorIn } from "../../src/base/csv.ts";

function rowsOf(text: string, separator = ","): (readonly string[])[] {
  const reader = new CsvReader(separator);
  return text.split("\n").flatMap((line) => {
    const row = reader.read(line);
    return row === undefined ? [] : [row];
  });
}

describe("CsvReader", () => {
  it("round-trips quoted cells", () => {
    const row = fc.array(fc.string({ unit: fc.constantFrom("a", '"', ",", "\n", " ") }), {
      minLength: 1,
      maxLength: 5,
    });
    fc.assert(
      fc.property(fc.array(row, { minLength: 1 }), (rows) => {
        const quoted = rows.map((cells) =>
          cells.map((cell) => `"${cell.replaceAll('"', '""')}"`).join(),
        );
        assert.deepEqual(rowsOf(quoted.join("\n")), rows);
      }),
    );
  });

  it("trims spaces around cells, but not inside quotes", () => {
    assert.deepEqual(rowsOf(` a , "b " ,c d,`), [["a", "b ", "c d", ""]]);
    assert.deepEqual(rowsOf(`5" wide\t"x"`, "\t"), [['5" wide', "x"]]);
  });

  it("rejects text after a closing quote, and an unclosed quote", () => {
    assert.throws(() => rowsOf(`"5" wide",b`), /"wide"" follows a cell in quotes/);
    const reader = new CsvReader(",");
    assert.equal(reader.read(`a,"b`), undefined);
    assert.ok(reader.isOpen);
    assert.throws(() => reader.read("x".repeat(20_000_000)), /not closed/);
  });
});

describe("separatorIn", () => {
  it("ignores separators inside quotes", () => {
    const found = ["a,b", "a;b", "a\tb", "a|b", 'a;"b,c,d"', "a", '"a;b'].map(separatorIn);
    assert.deepEqual(found, [",", ";", "\t", "|", ";", undefined, undefined]);
  });
});

// The order of disk operations on related paths.

import assert from "node:assert/strict";
import { it } from "node:test";
import { PathOrder } from "../../src/runtime/path-order.ts";
import type { DiskRequest } from "../../src/runtime/ports.ts";

const requestFor = (path: string) =>
  ({ operation: "makeDirectory", args: { path } }) as DiskRequest;

it("runs a request once nothing related precedes it", () => {
  const order = new PathOrder();
  const ran: string[] = [];
  const [endA, endB] = [order.begin(["d/a"], "names"), order.begin(["d/b"], "names")];
  assert.ok(!order.delay(requestFor("d/ab"), assert.fail));
  for (const path of ["d/b/x", "d", "d/c"]) order.delay(requestFor(path), () => ran.push(path));
  endB();
  order.runWaiting();
  assert.deepEqual(ran, ["d/b/x"]);
  endA();
  order.runWaiting();
  assert.deepEqual(ran, ["d/b/x", "d", "d/c"]);
  assert.ok(order.isIdle);
});

it("doesn't compare all waiting requests again after each operation", () => {
  const order = new PathOrder();
  const count = 200;
  let looks = 0;
  const ends = Array.from({ length: count }, (_, at) => order.begin([`d/${at}`], "names"));
  for (let at = 0; at < count; at++) {
    const { operation, args } = requestFor(`d/${at}/x`);
    const watched = {
      operation,
      get args() {
        looks++;
        return args;
      },
    };
    order.delay(watched as DiskRequest, () => {});
  }
  for (const end of ends) {
    end();
    order.runWaiting();
  }
  assert.ok(order.isIdle);
  assert.ok(looks < 2 * count ** 2, `${looks} looks at ${count} requests`);
});

// A process that was frozen while another one took over its node id.

import assert from "node:assert/strict";
import { test } from "node:test";
import { brokerOf } from "../../../src/actors/controller/bootstrap.ts";
import { encodeMetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { idOf, settingsOf } from "./plan-context.ts";
import { TwoControllers } from "./two-controllers.ts";

test("a replaced node stops without publishing the other registration to its workers", () => {
  const { follower, incarnationId: own } = new TwoControllers();
  const registered = (incarnationId: string, offset: number): void => {
    const broker = brokerOf({ ...settingsOf(), nodeId: 2 }, incarnationId);
    const value = { ...broker, brokerEpoch: offset, isMigratingZkBroker: false };
    const record = encodeMetadataRecord({ kind: "RegisterBrokerRecord", value });
    follower.tell("committed", {
      snapshot: false,
      entries: [{ offset, record }],
      lastOffset: offset,
    });
  };
  follower.tell("workerJoined", { workerIndex: 0 });
  registered(idOf(1), 1);
  assert.deepEqual(follower.stops, [], "an earlier incarnation");
  registered(own, 2);
  const { length } = follower.published;
  assert.ok(length > 0);
  registered(idOf(2), 3);
  assert.match(follower.stops.join(), /^another process with node\.id 2 has registered/);
  assert.equal(follower.published.length, length);
});

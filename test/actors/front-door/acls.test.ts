// A front door enforces the ACLs in the current metadata image.

import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../protocol/src/kafka/messages/03-metadata.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { TestClient } from "./test-door.ts";
import { TestDoor, topicId, topicRecords } from "./test-door.ts";

const properties = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
};

function acl(id: string, resourceName: string, host = "*"): MetadataRecord {
  const who = { principal: "User:ANONYMOUS", host, operation: 8, permissionType: 3 };
  const value = { id: topicId(id), resourceType: 2, resourceName, patternType: 3, ...who };
  return { kind: "AccessControlEntryRecord", value };
}

const removal = (id: string): MetadataRecord => ({
  kind: "RemoveAccessControlEntryRecord",
  value: { id: topicId(id) },
});

function seenBy(client: TestClient): readonly (string | null)[] {
  client.send(MetadataRequest, 12, { topics: null, allowAutoTopicCreation: false });
  return client.take(MetadataResponse, 12).topics.map(({ name }) => name);
}

const warnings = (door: TestDoor): readonly string[] =>
  door.harness.logged.filter(({ level }) => level === "warn").map(({ event }) => event);

describe("ACLs at the front door", () => {
  const topics = ["a", "b"].flatMap((name) => topicRecords(name, 1));

  test("take effect as they're added and removed", () => {
    const door = new TestDoor({ properties, records: [...topics, acl("1", "a")] });
    const client = door.connect();
    assert.deepEqual(seenBy(client), ["a"]);
    door.change(acl("2", "b"));
    assert.deepEqual(seenBy(client), ["a", "b"]);
    door.change(removal("1"), acl("3", "a"), removal("3"));
    assert.deepEqual(seenBy(client), ["b"]);
    door.change(removal("2"), removal("9"));
    assert.deepEqual(seenBy(client), []);
    assert.deepEqual(warnings(door), []);
  });

  test("distinguish clients by address", () => {
    const records = [...topics, acl("1", "a", "10.0.0.0/24"), acl("2", "b", "10.0.1.5")];
    const door = new TestDoor({ properties, records });
    const seen = ["10.0.0.9", "10.0.1.5", "10.0.1.6"].map((host) => seenBy(door.connect(host)));
    assert.deepEqual(seen, [["a"], ["b"], []]);
  });

  test("log a warning if every client is locked out", () => {
    const shutOut = /^all clients will be refused/;
    assert.match(warnings(new TestDoor({ properties }))[0] ?? "", shutOut);
    for (const more of [
      { "super.users": "User:ANONYMOUS" },
      { "allow.everyone.if.no.acl.found": "true" },
    ]) {
      const door = new TestDoor({ properties: { ...properties, ...more }, records: topics });
      assert.deepEqual(warnings(door), []);
      assert.deepEqual(seenBy(door.connect()), ["a", "b"]);
    }
  });

  test("are ignored without an authorizer", () => {
    const door = new TestDoor({ records: [...topics, acl("1", "a")] });
    const client = door.connect();
    assert.deepEqual(seenBy(client), ["a", "b"]);
    client.send(MetadataRequest, 12, { topics: [{ name: "b" }], allowAutoTopicCreation: false });
    assert.equal(client.take(MetadataResponse, 12).topics[0]?.errorCode, ErrorCode.NONE);
  });
});
